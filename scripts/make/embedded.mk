# Turns the files that are part of the program into objects. Each generated source names its files with #embed.

# These functions make commands that print C. ccache does not follow #embed, so a comment has the digest of the files.
embed_start = printf '\#include "%s"\n/* %s */\n' $(1) "$$(cat $(2) /dev/null | sha256sum)"
embed_array = printf '%s[] = {\n\#embed "%s" suffix(,)\n0};\n'
embed_name  = $(subst -,_,$(subst .,_,$(notdir $(1))))
# embed_texts FILES: report/html/report_html.css becomes `const char report_html_css[]`.
embed_texts = $(embed_array) $(foreach file,$(1),'const char $(call embed_name,$(file))' $(file))
# embed_table TYPE TABLE FILES FUNCTION: TABLE has the name, the bytes and the length of each file, and ends with an entry
# without a name. FUNCTION makes the name from that of the file.
embed_table = $(if $(3),$(embed_array) $(foreach file,$(3),'static const unsigned char $(2)_$(call embed_name,$(file))' $(file));) \
              echo 'const struct $(1) $(2)[] = {'; \
              $(foreach file,$(3),$(call embed_row,$(call $(4),$(notdir $(file))),$(2)_$(call embed_name,$(file)));) \
              echo '    {}};'
embed_row   = echo '    {"$(1)", $(2), sizeof $(2) - 1},'
EMBEDDING := scripts/make/embedded.mk $B/names.stamp
# A byte of UTF-8 would overflow a signed char.
EMBED_FLAGS := --embed-dir=. -funsigned-char
$B/generated/%.o: $B/generated/%.c $B/options.stamp
	$(call compile,$(EMBED_FLAGS))

# What `orrery new` writes is part of the program.
$B/generated/templates.c: $(TEMPLATES) $(TEMPLATE_SCRIPTS) $(EMBEDDING)
	@mkdir -p $(@D)
	@{ $(call embed_start,cli/run/templates.h,$(TEMPLATES) $(TEMPLATE_SCRIPTS)); \
	    $(call embed_table,template,templates,$(TEMPLATES),basename); \
	    $(call embed_table,template,template_scripts,$(TEMPLATE_SCRIPTS),notdir); } >$@
# So are the looks of the HTML reports, and their scripts.
$B/generated/page_texts.c: $(PAGE_TEXTS) $(EMBEDDING)
	@mkdir -p $(@D)
	@{ $(call embed_start,report/html/report_html.h,$(PAGE_TEXTS)); echo '#include "search/assess/assess_html.h"'; \
	    $(call embed_texts,$(PAGE_TEXTS)); } >$@

# Guest programs and firmware are committed as images, so that no run depends on this machine's compiler.
GUEST_NAMES  := $(sort $(GUESTS) kvm-checker xen-checker speed.rom bios.rom agent spare.so voidstar.so relay monitor.so)
GUEST_IMAGES := $(GUEST_NAMES:%=$B/guests/%)
include $(wildcard guests/guests.mk)
$(GUEST_IMAGES): $B/guests/%: guests/images/% $B/guests/sources.stamp
	@cp $< $@
$B/guests/sources.stamp: $(GUEST_SOURCES)
	@mkdir -p $(@D) && touch $@
	@grep -v '^#' guests/images/sources.txt | sha256sum --check --status || \
	    echo "warning: guests/ has changed; 'make guests' compiles it" >&2
$B/generated/guest_programs.c: $(GUEST_IMAGES) $(EMBEDDING)
	@mkdir -p $(@D)
	@{ $(call embed_start,cpu/boot/guest_programs.h,$(GUEST_IMAGES)); \
	    $(call embed_table,guest_program,guest_programs,$(GUEST_IMAGES),basename); } >$@
# So are the scripts that build and boot images.
IMAGE_SCRIPTS := $(wildcard packaging/image/*.sh packaging/image/*.py packaging/linux/debian.sh packaging/linux/orrery.config)
$B/generated/image_scripts.c: $(IMAGE_SCRIPTS) $(EMBEDDING)
	@mkdir -p $(@D)
	@{ $(call embed_start,servers/images/image_scripts.h,$(IMAGE_SCRIPTS)); $(call embed_texts,$(IMAGE_SCRIPTS)); } >$@
