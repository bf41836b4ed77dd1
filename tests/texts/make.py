"""Makes tests/texts/fixtures: tiny models of random numbers, and what transformers and diffusers compute with them in float64.

    python tests/texts/make.py MODELS

MODELS has the folders siglip-base and flan-t5-small, and clip with the files of CLIP's own tokenizer."""

import collections
import contextlib
import json
import random
import shutil
import struct
import sys
import tempfile
import unicodedata
import zlib
from pathlib import Path

import diffusers
import numpy as np
import sentencepiece
import torch
import transformers as tf
from PIL import Image
from safetensors.torch import save_file

OUT, MODELS = Path(__file__).parent / "fixtures", Path(sys.argv[1])
ENGLISH = "a an the photo image of dog cat frog ship red white horse on grass not two it's don't we'll I'M they've o'clock"
OTHERS = """café Ångström naïve Straße ẞ İstanbul ıslak Việt œuvre ǅ ﬁne ＦＵＬＬ ｶﾀｶﾅ ΟΔΟΣ Σ σκύλος ΑΣ.Α собака Ёж 一只狗 犬の写真 강아지
كلب כלב कुत्ता สุนัข 🐶 👩‍🚀 👍🏽 🇳🇿 ❤️ 3 2024 3.14 4k ½ x² Ⅷ ٣ €5 50% #tag a_b (detail:1.2) “so” l’eau — … ™ &amp; <b> \\ ¿qué? ▁"""
MARKS = ["</s>", "<unk>", "<pad>", "<|endoftext|>", "<|startoftext|>", "<extra_id_3>"]
BETWEEN = [" "] * 24 + ["", "  ", ", ", ". ", "! ", "!!", "?!", "-", "'", "\t", "\n", "\r\n", "\xa0", "\u3000", "\u200b", "\xad"]
PROMPTS = ["A red horse on grass!", "café, 一只狗 🐶", "two dogs and a cat " * 60]


def varied_texts():
    draw = random.Random(1)
    words = 3 * ENGLISH.split() + OTHERS.split()
    forms = [str, str, str, str.upper, str.title, lambda text: unicodedata.normalize("NFD", text)]
    texts = ["", " ", "...", " a dog ", "a" * 700] + [f"a dog{blank}{mark}{blank}on grass" for mark in MARKS for blank in ("", " ")]
    texts += ["a " * count for count in range(61, 78)]
    while len(texts) < 1000:
        count = 90 if len(texts) % 100 == 0 else draw.randint(1, 8)
        texts.append(draw.choice(forms)("".join(draw.choice(words) + draw.choice(BETWEEN) for _ in range(count))))
    return texts


def write_json(path, value):
    path.parent.mkdir(parents=True, exist_ok=True)
    path.write_text(json.dumps(value, ensure_ascii=False, separators=(",", ":")) + "\n")


def byte_pairs(folder, texts, pad):
    """In the files that Stable Diffusion 3 is published with: the 150 most frequent pairs."""
    backend = tf.CLIPTokenizer().backend_tokenizer
    cut = backend.pre_tokenizer.pre_tokenize_str(backend.normalizer.normalize_str(" ".join(texts[40:])))
    words = collections.Counter(f" {'  '.join(word)}</w> " for word, _ in cut)
    merges = []
    for _ in range(150):
        pairs = collections.Counter()
        for word, count in words.items():
            for pair in zip(word.split(), word.split()[1:]):
                pairs[pair] += count
        a, b = pairs.most_common(1)[0][0]
        merges.append((a, b))
        words = {word.replace(f" {a}  {b} ", f" {a}{b} "): count for word, count in words.items()}
    letters = sorted(backend.pre_tokenizer[1].alphabet())
    tokens = letters + [c + "</w>" for c in letters] + [a + b for a, b in merges] + ["<|startoftext|>", "<|endoftext|>"]
    write_json(folder / "vocab.json", {token: i for i, token in enumerate(tokens)})
    (folder / "merges.txt").write_text("#version: 0.2\n" + "".join(f"{a} {b}\n" for a, b in merges))
    write_json(folder / "tokenizer_config.json", {"tokenizer_class": "CLIPTokenizer", "pad_token": pad, "model_max_length": 77})
    return tf.AutoTokenizer.from_pretrained(folder)


def unigrams(folder, texts, **config):
    """With a few rules in place of NFKC's table, which has 240 kB."""
    write_json(folder / "tokenizer_config.json", config)
    with open(folder / "spiece.model", "wb") as model, tempfile.TemporaryDirectory() as scratch, contextlib.chdir(scratch):
        Path("rules.tsv").write_text("9\t20\nA\t20\nD\t20\nA0\t20\n2581\t20\n3000\t20\nFB01\t66 69\n65 301\tE9\n")
        sentencepiece.SentencePieceTrainer.train(
            sentence_iterator=iter(texts[40:]), model_writer=model, vocab_size=300, character_coverage=0.99, pad_id=0, eos_id=1,
            unk_id=2, bos_id=-1, normalization_rule_tsv="rules.tsv", num_threads=1, minloglevel=2)
    return tf.AutoTokenizer.from_pretrained(folder)


def saved(tokenizer, folder):
    """As transformers 5 saves it: tokenizer.json alone."""
    tokenizer.save_pretrained(folder)
    write_json(folder / "tokenizer.json", json.loads((folder / "tokenizer.json").read_text()))
    return tf.AutoTokenizer.from_pretrained(folder)


def write_tokens(texts, tokenizers):
    """Of each tokenizer and text, the low half of the CRC-32 of 77 tokens and of whether the text was cut."""
    def check(tokenizer, text):
        tokens = tokenizer(text, padding="max_length", max_length=77, truncation=True).input_ids
        return f"{zlib.crc32(struct.pack('<78i', *tokens, len(tokenizer(text).input_ids) > 77)) & 0xFFFF:04x}"
    write_json(OUT / "tokens.json", {"texts": texts} | {name: "".join(check(t, text) for text in texts) for name, t in tokenizers.items()})


def stirred(model, folder, **how):
    for name, values in model.named_parameters():
        values.normal_(float(values.dim() == 1 and name.endswith("weight")) + 2 * ("logit_scale" in name), 0.3)
    model.half().save_pretrained(folder, **how)
    return model.double().eval()


def tower(width, tokenizer=None, **more):
    sizes = {"hidden_size": width, "intermediate_size": 16, "num_hidden_layers": 2, "num_attention_heads": 2} | more
    if tokenizer is None:
        return sizes | {"image_size": 16, "patch_size": 8}
    return {"vocab_size": len(tokenizer), "bos_token_id": 0, "pad_token_id": 1, "eos_token_id": tokenizer.eos_token_id} | sizes


def write_scores(name, model, processor, tokenizer, images):
    """Of each image: cosines of three texts, the first's probability, its share against its denial and against the others."""
    texts = ["a photo of a dog.", "a photo of a cat.", "frog", "not a photo of a dog."]
    processor.save_pretrained(OUT / name)
    found = stirred(model, OUT / name)(input_ids=tokenizer(texts, padding="max_length", return_tensors="pt").input_ids,
                                       pixel_values=processor(list(images), return_tensors="pt").pixel_values)
    logits = found.logits_per_image
    columns = [*(found.text_embeds @ found.image_embeds.T)[:3], logits[:, 0].sigmoid(), logits[:, [0, 3]].softmax(1)[:, 0],
               logits[:, :3].softmax(1)[:, 0]]
    np.savetxt(OUT / f"{name}.tsv", torch.stack(columns, 1).numpy(), "%.7f", "\t")


def write_sd3(root, first, second, third):
    """The published layout: CLIP-L with quick_gelu, CLIP-G with gelu, both with eos_token_id 2; T5 in several files."""
    def clip(folder, width, activation):
        config = tf.CLIPTextConfig(**tower(width, first, hidden_act=activation, projection_dim=width, eos_token_id=2))
        return stirred(tf.CLIPTextModelWithProjection(config), root / folder)
    sizes = {"vocab_size": 320, "d_model": 16, "d_kv": 4, "d_ff": 24, "num_layers": 2, "num_heads": 3}
    t5 = stirred(tf.T5EncoderModel(tf.T5Config(**sizes, feed_forward_proj="gated-gelu")), root / "text_encoder_3", max_shard_size="12KB")
    transformer = diffusers.SD3Transformer2DModel(
        sample_size=4, in_channels=4, out_channels=4, num_layers=1, attention_head_dim=4, num_attention_heads=2,
        joint_attention_dim=16, caption_projection_dim=8, pooled_projection_dim=12, pos_embed_max_size=4)
    transformer.save_pretrained(root / "transformer")
    pipe = diffusers.StableDiffusion3Pipeline(transformer, diffusers.FlowMatchEulerDiscreteScheduler(), None,
                                              clip("text_encoder", 4, "quick_gelu"), first, clip("text_encoder_2", 8, "gelu"), second, t5, third)
    (OUT / "prompts.txt").write_text("".join(prompt.strip() + "\n" for prompt in PROMPTS))
    found = {}
    for name, pipe.text_encoder_3, tokens in ("with", t5, 256), ("without", None, 7):
        embeds, empty, pooled, empty_pooled = pipe.encode_prompt(PROMPTS, None, None, max_sequence_length=tokens)
        found |= {f"{name}.embeds": torch.cat([embeds, empty[:1]]), f"{name}.pooled": torch.cat([pooled, empty_pooled[:1]])}
    return found


def main():
    torch.manual_seed(1)
    torch.set_grad_enabled(False)
    shutil.rmtree(OUT, ignore_errors=True)
    texts = varied_texts()
    ours = {"sd3/tokenizer": byte_pairs(OUT / "sd3/tokenizer", texts, "<|endoftext|>"),
            "sd3/tokenizer_2": byte_pairs(OUT / "sd3/tokenizer_2", texts, "!"),
            "sd3/tokenizer_3": unigrams(OUT / "sd3/tokenizer_3", texts, tokenizer_class="T5Tokenizer", extra_ids=0)}
    found = write_sd3(OUT / "sd3", *ours.values())
    ours |= {"clip": saved(ours["sd3/tokenizer"], OUT / "clip"), "t5": saved(ours["sd3/tokenizer_3"], OUT / "t5"),
             "siglip": unigrams(OUT / "siglip", [text.lower() for text in texts], tokenizer_class="SiglipTokenizer", model_max_length=64)}
    real = {f"models/{name}": tf.AutoTokenizer.from_pretrained(MODELS / name) for name in ("siglip-base", "flan-t5-small", "clip")}
    write_tokens(texts, ours | real)

    tokens = real["models/flan-t5-small"](PROMPTS, padding="max_length", max_length=256, truncation=True, return_tensors="pt").input_ids
    found["flan-t5-small"] = tf.T5EncoderModel.from_pretrained(MODELS / "flan-t5-small").double()(tokens)[0].flatten()[::101]
    save_file({name: numbers.float() for name, numbers in found.items()}, OUT / "prompts.safetensors")

    images = np.random.default_rng(1).integers(0, 256, (3, 12, 10, 3), np.uint8)
    np.save(OUT / "images.npy", images)
    (OUT / "named").mkdir()
    for i, image in enumerate(images):
        Image.fromarray(image).save(OUT / f"named/{i}.png")
    square = {"height": 16, "width": 16}
    write_scores("clip", tf.CLIPModel(tf.CLIPConfig(text_config=tower(8, ours["clip"]), vision_config=tower(8), projection_dim=6)),
                 tf.CLIPImageProcessorPil(size={"shortest_edge": 16}, crop_size=square), ours["clip"], images)
    write_scores("siglip", tf.SiglipModel(tf.SiglipConfig(text_config=tower(8, ours["siglip"]), vision_config=tower(8))),
                 tf.SiglipImageProcessorPil(size=square), ours["siglip"], images)


main()
