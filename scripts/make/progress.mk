# Says what a recipe prints.

# On a terminal, recipes keep one line of progress. Elsewhere they name what they link. V=1 shows the commands, and V=files each file.
Q    := $(if $(filter 1,$(V)),,@)
LINE  = '  %-5s %s%s$(2)' $(1) $@ '$(progress)'
ifeq ($V,1)
tell  = :
else ifeq ($V,files)
tell  = printf $(call LINE,$(1),\n)
else ifneq ($(and $(MAKE_TERMOUT),$(filter-out dumb,$(TERM))),)
# The line is cut at the terminal's edge, and the cursor waits at its start, so that a compiler's message overwrites it.
tell  = printf '\033[?7l\033[K  %s%s\033[?7h\r' $@ '$(progress)'
clear := printf '\033[K'
else
tell  = $(if $(filter CC,$(1)),:,printf $(call LINE,$(1),\n))
endif
say   = @$(tell)
# Which of the program's objects this one is, in the order in which they are made.
IN_ORDER := $(subst $() ,:,$(strip $(CLI_OBJECTS) $(if $(COUNTING),$(OTHER_OBJECTS) $(COUNTING) $(HOT_OBJECTS),$(HOT_OBJECTS) $(OTHER_OBJECTS))))
progress  = $(if $(findstring :$@:,:$(IN_ORDER):), ($(words $(subst :, ,$(firstword $(subst :$@:, ,first:$(IN_ORDER):)))) of $(words $(subst :, ,$(IN_ORDER)))))
