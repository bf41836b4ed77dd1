#!/bin/sh
# scripts/dev/emulate.sh [NAME=VALUE...] PROGRAM... - runs test programs, one after the other, on an emulated CPU with AVX-512 and AMX.
#
# It needs Bochs (--enable-x86-64 --enable-avx --enable-evex --enable-amx --with-nogui; for AMX with scripts/dev/bochs-amx.patch),
# busybox (static), cpio, xorriso, ISOLINUX, and Linux with a driver for serial ports built in: Debian's linux-image-cloud-amd64,
# 6.12 (its 6.1 does not start in Bochs).
#   BOCHS   the program (bochs)                    BOCHS_SHARE   where its BIOS is (/usr/local/share/bochs)
#   KERNEL  the kernel (/boot/vmlinuz)             CPU_MODEL     the CPU (sapphire_rapids)
# A program gets its libraries and nothing else: no MPI, no data. It is some 100 times slower than here.
set -eu
work=$(mktemp -d "${TMPDIR:-/tmp}/orw-emulate.XXXXXX")
trap 'rm -rf "$work"' EXIT
trap 'exit 130' INT TERM HUP
share=${BOCHS_SHARE:-/usr/local/share/bochs}
fail() { echo "scripts/dev/emulate.sh: $1" >&2; exit 2; }
[ $# -gt 0 ] || fail "no program given"
for need in "${KERNEL:=/boot/vmlinuz}" "$share/BIOS-bochs-latest" /usr/lib/ISOLINUX/isolinux.bin; do
    [ -r "$need" ] || fail "$need: not found"
done
for need in "${BOCHS:=bochs}" busybox xorriso cpio; do
    command -v "$need" > /dev/null || fail "$need: not found"
done

root=$work/root disc=$work/disc
mkdir -p "$root/bin" "$root/proc" "$root/dev" "$root/tmp" "$disc"
cp "$(command -v busybox)" "$root/bin/busybox"
{
    echo '#!/bin/busybox sh'
    echo '/bin/busybox mount -t proc none /proc; /bin/busybox mount -t devtmpfs none /dev; export HOME=/tmp; cd /tmp'
    echo '/bin/busybox --install -s /bin; export PATH=/bin'
} > "$root/init"
programs=0
for word; do
    case $word in
    *=*) echo "export '$word'" >> "$root/init"; continue ;;
    esac
    [ -x "$word" ] || fail "$word: no program"
    programs=$((programs + 1))
    cp "$word" "$root/bin/"
    ldd "$word" | sed -n 's,^[^/]*\(/[^ ]*\) .*,\1,p' | while read -r library; do
        mkdir -p "$root${library%/*}"
        cp -L "$library" "$root$library"
    done
    echo "echo '# ${word##*/}'; /bin/${word##*/}; echo \"# exit status \$?\"" >> "$root/init"
done
echo 'sleep 1; poweroff -f' >> "$root/init" # the serial port is still sending
chmod +x "$root/init"
(cd "$root" && find . | cpio --quiet -o -H newc) > "$disc/initrd"

cp "$KERNEL" "$disc/vmlinuz"
cp /usr/lib/ISOLINUX/isolinux.bin /usr/lib/syslinux/modules/bios/ldlinux.c32 "$disc"
echo "default vmlinuz initrd=initrd console=ttyS0,115200 loglevel=1 nokaslr mitigations=off panic=-1" > "$disc/isolinux.cfg"
xorriso -as mkisofs -quiet -o "$work/disc.iso" -b isolinux.bin -c boot.cat -no-emul-boot -boot-load-size 4 -boot-info-table "$disc" 2> "$work/iso" ||
    fail "$(cat "$work/iso")"

cat > "$work/bochsrc" << EOF
display_library: nogui
cpu: model=${CPU_MODEL:-sapphire_rapids}, count=1, ips=100000000, cpuid_freq=ips, reset_on_triple_fault=0, ignore_bad_msrs=1
memory: guest=1024, host=1024
romimage: file=$share/BIOS-bochs-latest, options=fastboot
vgaromimage: file=$share/VGABIOS-lgpl-latest.bin
ata0-master: type=cdrom, path=$work/disc.iso, status=inserted
boot: cdrom
clock: sync=none
com1: enabled=1, mode=file, dev=$work/serial
log: $work/log
panic: action=fatal
EOF
touch "$work/serial"
tail --pid=$$ -f "$work/serial" & tail=$!
"$BOCHS" -q -f "$work/bochsrc" > "$work/out" 2>&1 < /dev/null || true # switched off is an error to it
sleep 1
kill $tail
[ -s "$work/serial" ] || fail "$(sed -n 's/.*>>PANIC<< //p' "$work/log")"
[ "$(grep -c '^# exit status 0' "$work/serial")" -eq $programs ]
