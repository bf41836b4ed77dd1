/* test_redact.c - what is left of paths and commands in files that are shared. */
#include "../tap.h"
#include "base/redact.h"

#include <string.h>

static const char *const cases[][3] = {
    {"reward", "brightness", "brightness"},
    {"reward", "command:/home/me/score --key K", "command:score"},
    {"run.reward", "-1e+2*command:score\tK + jpeg_size+python:lab/r.py:f",
     "-1e+2*command:score + jpeg_size+python:r.py:f"},
    {"reward", "command:'/my lab/my score' 'a + b:K' --tags x, K + plugin:./f.so",
     "command:\"my score\" + plugin:f.so"},
    {"reward", "python:\"/Jo's lab/r.py\":f", "python:r.py:f"},
    {"reward", "python:/my lab/r.py", "python:r.py"},
    {"evaluate.rewards", "jpeg_size,command:a K, \"command:/b \"\"x\"\", K\", python:/c.py",
     "jpeg_size,command:a, command:b, python:c.py"},
    {"python.interpreter", "/usr/bin/env KEY=K python3", "env"},
    {"base.init", "/home/Smith, Jo/base/", "base"},
    {"import.file", "customer acme/net.safetensors", "net.safetensors"},
    {"data.set", "folder:scans/2024/.", "folder:2024"},
    {"data.set", "hdf5:/lab/a.h5:/train/images", "hdf5:a.h5:/train/images"},
    {"conditioned", "on texts of /lab/siglip, from digest 1", "on texts of siglip, from digest 1"},
    {"mine.weights", "/lab/w.npy", "w.npy"},
    {"import.metadata.licence", "https://example.org/licence", "https://example.org/licence"},
    {"data.classes", "/m/01g317|/m/0k4j", "/m/01g317|/m/0k4j"},
    {"base.prompts", "AC/DC|a cat", "AC/DC|a cat"},
    {"scores_kept_through", "/lab/sim.py, K, util.py (added)", "sim.py, another part, util.py (added)"},
    {"changes", "at round 2: reward = command:a -c 'x; k = K', now command:a K; L; finetune.rounds = 2, now 4",
     "at round 2: reward = command:a, now command:a; finetune.rounds = 2, now 4"},
    {"about.pipeline", "{\"a\": 1, \"_name_or_path\": \"/lab/base\"}", "{\"a\": 1, \"_name_or_path\": \"base\"}"},
    {"about.pipeline", "{\"_name_or_path\": \"C:\\\\lab\\\\base/\"}", "{\"_name_or_path\": \"base/\"}"},
    {"about.identity", "a.b = 1\nreward = command 12ab\n", "a.b = 1\nreward = command 12ab\n"},
    /* The digests are those of sha256sum. */
    {"identity", "reward = command:a K\n", "reward = command:a [daeebb605de8c92e]\n"},
    {"configuration", "[base]\ninit = \"/lab/#1\"\n[reward]\ntext = a/b\n",
     "[base]\ninit = #1 [3dcd738f666567e8]\n[reward]\ntext = a/b\n"},
};

int main(void) {
    for (size_t i = 0; i < sizeof cases / sizeof *cases; i++) {
        const char *key = cases[i][0], *once = ORW_REDACTED(key, cases[i][1]);
        const bool right = strcmp(once, cases[i][2]) == 0, stays = strcmp(ORW_REDACTED(key, once), once) == 0;
        ok(right && stays, "case %zu, of %s%s%s", i + 1, key, right ? "" : ": ", right ? "" : once);
    }
    return done_testing();
}
