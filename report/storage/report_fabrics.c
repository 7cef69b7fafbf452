/* report/storage/report_fabrics.c - says what stands in for Fibre Channel and SAS. */
#include "language/hosts/scenario_networks.h"
#include "language/storage/scenario_storage.h"
#include "report/sections.h"

/* Shows a note for each array on Fibre Channel or SAS, saying that iSCSI is simulated instead. */
static void show(struct report_page *page)
{
    const struct scenario *scenario = page->result->scenario;
    for (uint32_t i = 0; i < scenario->san_count; i++) {
        const struct scenario_san *san = &scenario->sans[i];
        const struct scenario_network *network = &scenario->networks[san->portals.items[0]];
        struct report_text text = {0};
        char time[QUANTITY_TEXT_BYTES];
        if (scenario_is_fabric(network)) {
            report_add(&text,
                       "Note: iSCSI stands in for the %s of %s. It runs at the fabric's rate, "
                       "loses no frame to congestion, and gives a silent path up after %s.",
                       network->kind == SCENARIO_SAS ? "SAS" : "Fibre Channel", san->label.shown,
                       quantity_print(QUANTITY_TIME, san->link_down_ns, time));
            page->paragraph(page, &text);
        }
    }
}

const struct report_section report_section_fabrics = {.title = "Fabrics", .show_always = show};
