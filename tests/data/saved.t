# saved.t - pictures and arrays as phones, NumPy, h5py and MATLAB save them (saved/make.py), and folders as they are published.
# shellcheck shell=sh disable=SC1091,SC2154
. "$ORW_ROOT/tests/tap.sh"
cp -r "$ORW_ROOT"/tests/data/saved/* .
look() { run "$BUILD/bin/orw" grid "$1" sheet.png; }
digest() { sed -n 's/.*sha256 //p' tap.err; }
same() { # same NAME CLEAN MESSAGE
    look "$2"
    clean=$(digest)
    look "$1"
    is "$status:$(digest)" "0:$clean" "$3" || tap_show errors "$err"
}
refused() { fails "$2" "$3" "$BUILD/bin/orw" grid "$1" sheet.png; }

same folder:turned npy:turned.npy "all eight orientations of EXIF, as Pillow shows them"
same folder:odd npy:odd.npy "flaws that change no pixel; .jfif and .jpe"
like "$err" "1 JPEG files .* bytes left over.*: padded.jpg" "what might be damage is named"
cp turned/1.png bad/good.png
look folder:bad
like "$status:$(tail -n 1 tap.err)" "^2:.*4 of 5 pictures cannot be read: cut.jpg, data-checksum.png, download.jpg, renamed-chunk.png$" \
    "all bad files at once"
is "$(grep -c '^warning: bad/' tap.err)" 4 "each with its cause"
like "$err" "download.jpg: is a WebP picture" "a format under another's name"
mkdir phone
touch phone/1.HEIC phone/2.heic phone/3.webp phone/Thumbs.db phone/labels.xlsx phone/notes.md
refused folder:phone "3 pictures of formats that are not read: HEIC, webp;" "other formats alone"
cp turned/1.png phone
look folder:phone
like "$err" "3 pictures of other formats are left out: HEIC, webp;" "and beside ours"
like "$err" "not read: labels.xlsx" "a table that is not read is named"
like "$err" "1 of the files .* left out: notes.md$" "so is the rest, but for what systems leave behind"

lay() { for folder; do mkdir -p "$folder" && cp turned/1.png "$folder"; done; }
lay flat/train flat/Test flat/val deep/train/cat deep/valid/cat uneven/train/cat uneven/test years/train2017 years/val2017 \
    vehicles/train vehicles/valves wrapped/all/cat
refused folder:flat "data.set=folder:flat/train and data.test=folder:flat/Test" "parts are no classes"
refused folder:deep "data.set=folder:deep/train and data.test=folder:deep/valid" "nor with classes below them"
refused folder:uneven "data.test=folder:uneven/test" "nor below one of them"
refused folder:wrapped "one folder too deep: all/cat/" "a folder around it all"
look folder:years
like "$err" "warning: years: 'train2017' and 'val2017' look like parts" "names that may be parts"
look folder:vehicles
like "$status:$(head -n 1 tap.err)" "^0:data: .* 2 classes" "a train is a class"

same hdf5:matlab.mat:/X,/y npy:images.npy,labels.npy "MATLAB's [H,W,C,N], with a row of reals for labels"
same hdf5:matlab.mat:/G npy:grey.npy "and its [H,W,N]"
refused hdf5:matlab.mat:/X,/half "label 3.5 of image 2" "a label that is no whole number"
echo 'MATLAB 5.0 MAT-file' > old.mat
refused hdf5:old.mat:/X "save it with -v7.3" "its older format"
same hdf5:stopped.h5:/whole npy:images.npy "compressed chunks that reach beyond the array"
unlike "$err" warning "raise no doubt"
refused hdf5:stopped.h5:/chunks "only in part, 2 of its 4 chunks" "chunks that were not written"
refused hdf5:stopped.h5:/never "never written" "an array that was only made"
look hdf5:stopped.h5:/plain
like "$err" "warning: .*1 of 4 images are blank, first image 3" "without chunks the zeros tell"
look npy:stopped.npy
like "$err" "warning: .*2 of 4 images are blank, first image 2" "in a mapped file of NumPy's, too"

same npy:one.npz npy:images.npy "an archive of one array"
same npy:pair.npz npy:images.npy,labels.npy "a compressed one of images and labels"
same npy:parts.npz:/x_test,/y_test npy:images.npy,labels.npy "arrays by their names"
refused npy:parts.npz "the arrays x_train, x_test, y_test; expected which" "of several none is guessed"
same npy:zip64.npz npy:images.npy,labels.npy "an archive in the form that those beyond 4 GiB have"
same npy:many.npz:/images npy:images.npy "one array among many"
refused npy:many.npz "69 files, expected all images in one array" "which are not listed"
head -c 500 one.npz > cut.npz
refused npy:cut.npz "cut off" "an archive without its end"
flip_bit one.npz 300
refused npy:one.npz "arr_0.npy: is damaged" "one with other pixels than were saved"
done_testing
