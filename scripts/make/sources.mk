# Lists the source files, their objects, and the programs that are made of them.

FOLDERS := $(shell scripts/folders.sh layer model)

# What paints a window or a PNG belongs to the program orrery-viz alone.
WINDOW_SOURCES := $(wildcard viz/window/*.c)
LIB_SOURCES  := $(filter-out $(WINDOW_SOURCES),$(sort $(foreach folder,$(FOLDERS),$(wildcard $(folder)/*.c $(folder)/*/*.c $(folder)/*/*/*.c))))
CLI_SOURCES  := $(sort $(wildcard cli/*.c cli/*/*.c))
PAGE_TEXTS   := $(sort $(wildcard report/html/*.css report/html/*.js web/assessment/*.css web/assessment/*.js))
# Programs for x86 guests are part of the library, whatever the host's processor and compiler are.
GUESTS       := $(filter-out guest,$(patsubst guests/%.c,%,$(sort $(wildcard guests/*.c))))
LIB_OBJECTS  := $(LIB_SOURCES:%.c=$B/%.o) $(if $(PAGE_TEXTS),$B/generated/page_texts.o) $(if $(GUESTS),$B/generated/guest_programs.o $B/generated/image_scripts.o) \
                $(if $(wildcard search/campaign/player_output.h),$B/generated/player_page.o)
# A scenario with parameters is no template of its own. Like a script, it comes with those that name it.
TEMPLATES    := $(sort $(shell grep -L '^parameters:' scenarios/templates/*.yaml))
TEMPLATE_SCRIPTS := $(filter-out $(TEMPLATES),$(sort $(wildcard scenarios/templates/*.*)))
CLI_OBJECTS  := $(CLI_SOURCES:%.c=$B/%.o) $(if $(TEMPLATES),$B/generated/templates.o) $(if $(wildcard packaging/commit.sh),$B/generated/commit.o)
ORRERY       := $(if $(CLI_SOURCES),$B/orrery)
WINDOW_OBJECTS := $(WINDOW_SOURCES:%.c=$B/%.o)
VIEWER       := $(if $(filter 0,$(VIZ)),,$(if $(WINDOW_SOURCES),$B/orrery-viz))
SUITE_FOLDERS := $(patsubst %/,%,$(sort $(dir $(wildcard tests/*/test_*.c tests/*/*/test_*.c))))
SUITES       := $(sort $(notdir $(SUITE_FOLDERS)))
TEST_SOURCES := $(sort $(wildcard tests/*/*.c tests/*/*/*.c))
FUZZERS      := $(patsubst tests/fuzz/fuzz_%.c,%,$(sort $(wildcard tests/fuzz/fuzz_*.c)))
