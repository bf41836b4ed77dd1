# orw - build, test, measure. `make` alone lists the targets.
#   BUILD=DIR      where everything built goes (default build)
#   CFLAGS_EXTRA   appended to the compiler flags (CI passes -Werror; -g lets a debugger show variables)
#   SANITIZE=1     address and undefined-behaviour sanitizers
#   SENTENCEPIECE=no  without that library, which the texts of SigLIP and T5 need (default: with it, where it links)
#   FUZZER=1       the same and libFuzzer, of clang: what `make fuzz` builds

BUILD    ?= build
CC       := mpicc
PKG      ?= pkg-config
# conda's pkg-config searches $PREFIX, where that is set, instead of the active environment.
ASK_PKG  := env -u PREFIX $(PKG)
PACKAGES := gsl libpng libjpeg jansson openssl zlib libzip libxxhash libutf8proc
HDF5      = $(shell PKG='$(ASK_PKG)' CC='$(CC)' scripts/make/hdf5.sh $(1))
HDF5_LIBS := $(call HDF5,--libs)
BLAS     := $(shell $(ASK_PKG) --exists openblas 2>/dev/null && echo openblas || echo blas)
CPPFLAGS := -Iinclude -Isrc -I$(BUILD)/include -D_GNU_SOURCE $(shell $(ASK_PKG) --cflags $(PACKAGES) $(BLAS) 2>/dev/null) $(call HDF5,--cflags)
# -g1 gives backtraces and profilers their line numbers, and compiles much faster than -g.
OPTIMISE := -O2
CFLAGS    = -std=gnu23 $(OPTIMISE) -g1 -fno-math-errno -fno-trapping-math -ffp-contract=off -fPIC -fvisibility=hidden \
            -Wall -Wextra -Wshadow -Wstrict-prototypes -Wmissing-prototypes -Wpointer-arith -Wvla $(CFLAGS_EXTRA)
# GSL's own reference BLAS must not shadow the fast one. A glibc older than 2.34 has shm_open in librt.
# OpenBLAS leads the list, because the loader searches it in order for thousands of OpenBLAS's own symbols at every start.
LDLIBS   := $(filter-out -lgslcblas,$(shell $(ASK_PKG) --libs $(BLAS) $(PACKAGES) 2>/dev/null)) $(HDF5_LIBS) -ldl -lrt -lpthread -lm
# pkg-config prints no flags at all if one module is missing. Only targets that need the flags check, and not where LDLIBS is given.
MISSING   = $(strip $(shell $(ASK_PKG) --exists $(PACKAGES) $(BLAS) 2>/dev/null || \
              for module in $(PACKAGES) $(BLAS); do $(ASK_PKG) --exists $$module 2>/dev/null || echo $$module; done) $(if $(HDF5_LIBS),,parallel-HDF5))
REQUIRE_LIBRARIES = $(and $(filter file,$(origin LDLIBS)),$(MISSING),$(error $(PKG) does not find $(MISSING); see Requirements in docs/running.md))
KERNEL_OPTIMISE := -O3
ifneq ($(SANITIZE)$(FUZZER),)
CFLAGS   += -fsanitize=address,undefined -fno-sanitize-recover=undefined -fno-omit-frame-pointer
LDFLAGS  += -fsanitize=address,undefined
# Loops unrolled as far as these, with every operation checked, cost clang's optimiser many minutes.
# With gcc the kernels keep the checks of every access and of integers; the others would keep their sums out of registers.
KERNEL_OPTIMISE := $(if $(findstring clang,$(shell $(CC) --version 2>/dev/null)),-O0,\
                   -O3 $(addprefix -fno-sanitize=,pointer-overflow null alignment object-size) -fno-sanitize-address-use-after-scope)
endif
ifdef FUZZER
CFLAGS   += -fsanitize=fuzzer-no-link,float-cast-overflow -fno-sanitize-recover=all -DORW_FUZZER
LDFLAGS  += -fsanitize=fuzzer
endif

# In their order: each may use those before it (scripts/dev/modules.sh).
MODULES   := base parallel data table tensor model store flow encoder reward method metric space fit scenes sampling loop search program
KERNELS   := src/tensor/kernels.c
SOURCES   := $(filter-out $(KERNELS),$(foreach module,$(MODULES),$(wildcard src/$(module)/*.c src/$(module)/*/*.c)))
OBJECTS   := $(SOURCES:%.c=$(BUILD)/obj/%.o)
CLI       := $(wildcard src/cli/*.c src/cli/*/*.c)
DRIVERS   := $(patsubst experiments/%/main.c,$(BUILD)/bin/%,$(wildcard experiments/*/main.c))
TESTS     := $(patsubst tests/%.c,$(BUILD)/tests/%,$(wildcard tests/*/test_*.c))
LIBRARY   := $(BUILD)/liborw.a

# The kernels that dominate the time are compiled once per instruction set and chosen when the program starts.
ISAS      := portable
ifneq ($(filter x86_64%,$(shell $(CC) -dumpmachine 2>/dev/null)),)
ISAS      += avx2 avx512
endif
ISA_portable := 
ISA_avx2     := -mavx2 -mfma
ISA_avx512   := -mavx512f -mavx512dq -mavx512bw -mavx512vl -mavx2 -mfma -mprefer-vector-width=512
# They take longest, so a parallel build starts them early.
OBJECTS   := $(foreach isa,$(ISAS),$(BUILD)/obj/src/tensor/kernels_$(isa).o) $(OBJECTS)

# SentencePiece is optional. Its interface is C++: one small file, which the same compiler translates.
PIECES_FLAGS := -x c++ -std=c++23 $(shell $(ASK_PKG) --cflags sentencepiece 2>/dev/null)
PIECES_LIBS  := $(filter-out -lsentencepiece_train,$(shell $(ASK_PKG) --libs sentencepiece 2>/dev/null || echo -lsentencepiece)) -lstdc++
ifndef SENTENCEPIECE
SENTENCEPIECE := $(shell printf '\043if __has_include(<sentencepiece_processor.h>)\nint main() {}\n\043endif\n' | \
                   $(CC) $(PIECES_FLAGS) - -x none -o /dev/null $(PIECES_LIBS) 2>/dev/null && echo yes)
endif
ifeq ($(SENTENCEPIECE),yes)
OBJECTS   += $(BUILD)/obj/src/encoder/text/pieces.o
LDLIBS    += $(PIECES_LIBS)
endif

.PHONY: FORCE help build install install-built shared dist wheel check check-nodes bench chaos faults format fuzz fuzzers lint sanitize clean
.DELETE_ON_ERROR:
.PRECIOUS: $(BUILD)/obj/%.o # of programs that are linked by pattern rules
help:
	@echo "make build      the library, $(BUILD)/bin/orw and the experiments' drivers"
	@echo "make install    to PREFIX=/usr/local: programs, library (SHARED=no: static alone), headers, profiles, data, manual, completion"
	@echo "make dist       a tarball of the sources that builds without git"
	@echo "make wheel      a wheel for pip in $(BUILD)/wheel, with the programs and their libraries (on Debian)"
	@echo "make check      build and run the tests (TAP, under prove)"
	@echo "make check-nodes  as root: srun on two nodes that split, crash and run out of time (ten minutes)"
	@echo "make bench      time the kernels, the models and the loop"
	@echo "make chaos      kill a run KILLS=50 times at random moments; it must end as if never killed"
	@echo "make faults     let a disk fail at FAULTS=all operations of a small run, each in turn; no result may be wrong"
	@echo "make sanitize   the tests under the address and undefined-behaviour sanitizers"
	@echo "make fuzz       each parser under libFuzzer for FUZZ_SECONDS=60 (clang; tests/fuzz/README.md)"
	@echo "make lint       cppcheck, the order of the modules, clang-format, and all linters on new code (scripts/dev/lint.sh)"
	@echo "make format     let clang-format lay the sources out"
	@echo "make clean      remove $(BUILD)/"
	@echo "./reproduce.sh  the figures; ./reproduce.sh --help"

build: $(BUILD)/bin/orw $(DRIVERS)

$(BUILD)/bin/orw: $(CLI:%.c=$(BUILD)/obj/%.o) $(LIBRARY)
	@mkdir -p $(@D)
	$(CC) $(LDFLAGS) -o $@ $^ $(LDLIBS)

# A driver is linked from all sources of its folder.
driver_objects = $(patsubst %.c,$(BUILD)/obj/%.o,$(wildcard experiments/$(1)/*.c))
.SECONDEXPANSION:
$(DRIVERS): $(BUILD)/bin/%: $$(call driver_objects,$$*) $(LIBRARY)
	@mkdir -p $(@D)
	$(CC) $(LDFLAGS) -o $@ $^ $(LDLIBS)

# The tests are many small programs, which gold links in a fifth of the time.
TEST_LINKER := $(if $(SANITIZE)$(FUZZER),,$(shell $(CC) -fuse-ld=gold -Wl,--version > /dev/null 2>&1 && echo -fuse-ld=gold))
$(BUILD)/tests/%: $(BUILD)/obj/tests/%.o $(LIBRARY)
	@mkdir -p $(@D)
	$(CC) $(TEST_LINKER) $(LDFLAGS) -o $@ $^ $(LDLIBS)

$(LIBRARY): $(OBJECTS)
	@rm -f $@
	@$(AR) rcs $@ $^

$(BUILD)/obj/%.o: %.c $(BUILD)/flags
	@mkdir -p $(@D)
	@echo "cc $<"
	@$(CC) $(CPPFLAGS) $(CFLAGS) -MMD -MP -c -o $@ $<

$(BUILD)/obj/%.o: %.cc $(BUILD)/flags
	@mkdir -p $(@D)
	@echo "cc $<"
	@$(CC) -Iinclude -Isrc $(PIECES_FLAGS) -O1 -g1 -fPIC -fvisibility=hidden -Wall -Wextra $(filter -Werror,$(CFLAGS)) -MMD -MP -c -o $@ $<
$(BUILD)/include/orw_optional.h: FORCE
	@mkdir -p $(@D)
	@line='#define ORW_HAS_SENTENCEPIECE $(if $(filter yes,$(SENTENCEPIECE)),1,0)'; echo "$$line" | cmp -s - $@ || echo "$$line" > $@
$(BUILD)/obj/src/encoder/text/pieces_absent.o: $(BUILD)/include/orw_optional.h

# Loops over all parameters or all pixels of a batch: in vectors they make the same bits in less than half the time.
$(patsubst %,$(BUILD)/obj/src/%.o,fit/optimiser data/dataset metric/metric): private CFLAGS += $(KERNEL_OPTIMISE)

# This code spends its time in the functions that it calls, and compiles faster with -O1. `orw bench` has timed loops of its own.
$(foreach prefix,src/base/config src/store/ src/scenes/train/ src/program/ src/cli/ experiments/text_image/ tests/,$(BUILD)/obj/$(prefix)%.o): private OPTIMISE := -O1
$(BUILD)/obj/src/cli/bench/%.o: private OPTIMISE := -O2

# GCC leaves some chains of multiplications and additions unfused, and a sample's bits would then depend on the size of its batch.
KERNEL_OPTIMISE += $(if $(findstring clang,$(shell $(CC) --version 2>/dev/null)),,--param=avoid-fma-max-bits=0)
define isa_rule
$(BUILD)/obj/src/tensor/kernels_$(1).o: $(KERNELS) $(BUILD)/flags
	@mkdir -p $$(@D)
	@echo "cc $(KERNELS) for $(1)"
	@$(CC) $(CPPFLAGS) $(CFLAGS) $(KERNEL_OPTIMISE) -ffp-contract=fast $(ISA_$(1)) -DORW_KERNELS=$(1) -MMD -MP -c -o $$@ $$<
endef
$(foreach isa,$(ISAS),$(eval $(call isa_rule,$(isa))))

# Everything is rebuilt when the flags change; the file is touched only then.
FLAGS = $(strip $(KERNEL_OPTIMISE) $(foreach isa,$(ISAS),$(ISA_$(isa))) $(CC) $(CPPFLAGS) $(CFLAGS) $(LDFLAGS))
$(BUILD)/flags: FORCE
	@CC='$(CC)' scripts/make/compiler.sh >&2
	$(REQUIRE_LIBRARIES)
	@mkdir -p $(BUILD)
	@echo '$(FLAGS)' | cmp -s - $@ || echo '$(FLAGS)' > $@
# What goes into provenance: commit, digests of the sources.
$(BUILD)/include/orw_build.h: FORCE
	@mkdir -p $(@D)
	@scripts/make/describe-build.sh '$(strip $(CFLAGS))' > $@.new
	@cmp -s $@.new $@ && rm $@.new || mv $@.new $@
$(BUILD)/obj/src/base/provenance.o: $(BUILD)/include/orw_build.h
FORCE:

check: build $(TESTS) $(if $(SANITIZE),,shared)
	@BUILD=$(BUILD) tests/run

check-nodes: build
	@BUILD=$(abspath $(BUILD)) ORW_TEST_TIMEOUT=1800 prove --verbose --exec tests/launch tests/jobs/slow/nodes.t

# make bench BENCH='--filter unet' passes arguments on. The table is kept when the measurement has come to its end.
bench: build
	@{ $(BUILD)/bin/orw bench $(BENCH); echo $$? > $(BUILD)/bench.status; } | tee $(BUILD)/bench.tsv.partial
	@read status < $(BUILD)/bench.status; rm $(BUILD)/bench.status; \
	  [ "$$status" -eq 0 ] || { rm $(BUILD)/bench.tsv.partial; exit "$$status"; }
	@mv $(BUILD)/bench.tsv.partial $(BUILD)/bench.tsv && echo "kept in $(BUILD)/bench.tsv"

# make chaos KILLS=200 SEED=1
chaos: $(BUILD)/bin/target_image
	@BUILD=$(BUILD) KILLS=$(or $(KILLS),50) $(if $(SEED),SEED=$(SEED)) scripts/dev/chaos.sh

# make faults FAULTS=100 JOBS=2 SEED=1; without FAULTS all operations, which takes hours
faults: $(BUILD)/bin/target_image
	@BUILD=$(BUILD) FAULTS=$(or $(filter-out all,$(FAULTS)),0) JOBS=$(or $(JOBS),1) $(if $(SEED),SEED=$(SEED)) scripts/dev/faults.sh

sanitize:
	$(MAKE) BUILD=$(BUILD)/sanitize SANITIZE=1 check

# make fuzz FUZZ='png idx' FUZZ_SECONDS=600
fuzz:
	@BUILD=$(BUILD) MAKE='$(MAKE)' FUZZ_SECONDS=$(or $(FUZZ_SECONDS),60) tests/fuzz/fuzz.sh $(FUZZ)
fuzzers: $(filter $(BUILD)/tests/fuzz/%,$(TESTS))

# make install PREFIX=/opt/orw DESTDIR=/tmp/package SHARED=no. install-built compares no flags and makes nothing: what is in $(BUILD) is installed.
PREFIX  ?= /usr/local
SHARED  ?= yes
# The number rises when a released structure or function of orw.h changes, or goes: programs linked against the old one would compute nonsense.
SONAME  := liborw.so.1
VERSION   = $(shell sed -n 's/^version: *//p' CITATION.cff)
ifneq ($(and $(filter install install-built,$(MAKECMDGOALS)),$(shell [ '$(DESTDIR)$(PREFIX)' -ef . ] && echo same)),)
$(error PREFIX: found the source tree, expected another folder, such as $$HOME/.local)
endif
install: build shared
	@$(MAKE) --no-print-directory install-built
install-built:
	$(REQUIRE_LIBRARIES)
	@CC='$(CC)' CFLAGS='$(filter-out -Iinclude -Isrc -I$(BUILD)/include -D_GNU_SOURCE,$(CPPFLAGS))' LIBS='$(LDLIBS)' VERSION='$(VERSION)' \
	  BUILD='$(BUILD)' SHARED='$(SHARED)' SONAME='$(SONAME)' scripts/make/install.sh '$(DESTDIR)' '$(PREFIX)' $(notdir $(DRIVERS))
shared: $(if $(filter yes,$(SHARED)),$(BUILD)/$(SONAME))
$(BUILD)/$(SONAME): $(LIBRARY)
	$(CC) -shared $(LDFLAGS) -Wl,-soname,$(@F) -Wl,-z,defs -o $@ -Wl,--whole-archive $< -Wl,--no-whole-archive $(LDLIBS)
wheel: build
	@BUILD='$(BUILD)' scripts/make/wheel.sh '$(BUILD)/wheel'
# What git knows, as it was committed last; it builds without git.
dist:
	@mkdir -p $(BUILD)
	@name=$(BUILD)/orw-$(VERSION).tar.gz; git archive --format=tar.gz --prefix=orw-$(VERSION)/ --output=$$name.partial.tar.gz HEAD && \
	  mv $$name.partial.tar.gz $$name && echo $$name

FORMATTED = $(shell git ls-files '*.c' '*.cc' '*.h' 2>/dev/null)
format:
	clang-format -i $(FORMATTED)
# cppcheck does not see that the kernels' unrolled loops run; gcc's -Wmaybe-uninitialized does.
lint:
	clang-format --dry-run -Werror $(FORMATTED)
	scripts/dev/modules.sh
	scripts/dev/lint.sh
	cppcheck --quiet --std=c11 --error-exitcode=1 --inline-suppr --enable=warning,portability \
	  --suppress=missingIncludeSystem --suppress=unknownMacro --suppress='uninitvar:src/tensor/kernels_*.part.h' -Iinclude -Isrc src experiments

clean:
	rm -rf $(BUILD)

-include $(shell find $(BUILD)/obj -name '*.d' 2>/dev/null)
