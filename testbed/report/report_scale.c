/* testbed/report/report_scale.c - says beside the verdict which stalls a scaled run cannot tell. */
#include "testbed/language/scale.h"
#include "testbed/language/scale_doubts.h"
#include "testbed/report/sections.h"

static void tell(const struct teller *teller)
{
    const uint32_t causes = scale_of(teller->scenario) > 1 ? scale_doubts(teller->scenario) : 0;
    if (causes != 0) {
        struct report_text text = {0};
        report_add(&text, "only --scale 1 can tell ");
        scale_add_doubts(&text, causes);
        teller_say_as(teller, &text,
                      (struct sentence_traits){.harm = HARM_INTERRUPTION, .size = 2 * SIM_S});
    }
}

const struct report_section report_section_scale = {.title = "Scale", .tell = tell};
