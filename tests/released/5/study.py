"""study.py CALLS: orw.tune on the diffusion model that make.sh imports. The function notes each picture that it scores in the file `pictures`."""
import sys

import orw


def red(images):
    with open("pictures", "a", encoding="utf-8") as pictures:
        pictures.write("picture\n" * len(images))
    return images[..., 0].mean(axis=(1, 2))


# A function is known by its byte code, which is that of Python 3.11 in the archive.
orw.tune("diffusion.h5", red, int(sys.argv[1]), out="drawn", jobs=1, keep_scores=sys.version_info[:2] != (3, 11),
         settings={"python.interpreter": "python3", "finetune.batch": 8, "finetune.updates_per_round": 1, "evaluate.count": 4})
