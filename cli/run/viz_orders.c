#include "cli/run/viz_orders.h"

#include "base/terminal.h"
#include "base/text_ends.h"
#include "records/order_lines.h"
#include "tools/session/branches.h"

#include <limits.h>
#include <stdlib.h>
#include <string.h>
#include <sys/socket.h>

/* Parses the time and the JSON item of an order line, and adds the order. Returns whether the
 * order was accepted. */
static bool take_order(struct branches *branches, const char *line, struct report_text *answer)
{
    char *rest = NULL;
    sim_time now = strtoll(line + strcspn(line, " "), &rest, 10);
    json_t *item = json_loads(rest, 0, NULL);
    bool is_taken =
        json_is_object(item) &&
        branches_order(branches, now, item, text_begins_with(line, ORDER_LINES_EXTEND), answer);
    json_decref(item);
    return is_taken;
}

/* Saves the scenario with its orders in the working directory, where the window also saves its
 * pictures. */
static void save(struct branches *branches, const char *file, struct report_text *answer)
{
    char stem[PATH_MAX];
    const char *slash = strrchr(file, '/');
    const char *name = slash != NULL ? slash + 1 : file;
    snprintf(stem, sizeof stem, "%.*s", (int)(strrchr(name, '.') - name), name);
    FILE *out = branches_save(branches, stem, answer) ? stdout : stderr;
    terminal_print(out, "%s\n", answer->bytes);
    fflush(out);
}

/* Handles one line from the window: save, undo or an order. Returns true if the run was
 * restarted. */
static bool take_line(const struct viz_orders *orders, struct branches *branches, const char *line,
                      struct report_text *answer)
{
    if (strcmp(line, ORDER_LINES_SAVE) == 0) {
        save(branches, orders->scenario->file, answer);
        return false;
    }
    if (strcmp(line, ORDER_LINES_UNDO) == 0 ? !branches_undo(branches, answer)
                                            : !take_order(branches, line, answer)) {
        return false;
    }
    struct report_text why = {0};
    if (!branches_write(branches, orders->scratch, &why) ||
        !orders->run_again(orders->context, orders->scratch)) {
        report_add(answer, ", but the run did not begin: %s",
                   why.bytes[0] != '\0' ? why.bytes : "see the terminal");
        return false;
    }
    return true;
}

void viz_orders_answer(int socket, const char *word, const char *text)
{
    char line[ORDER_LINES_BYTES];
    snprintf(line, sizeof line, "%s%.1000s", word, text);
    (void)send(socket, line, strlen(line), MSG_NOSIGNAL);
}

enum viz_orders_end viz_orders_serve(const struct viz_orders *orders, int socket)
{
    struct report_text refusal = {0};
    struct branches *branches = NULL;
    if (orders->scenario != NULL) {
        branches = branches_new(orders->scenario, &refusal);
    } else {
        report_add(&refusal, "This run takes no orders");
    }
    char line[ORDER_LINES_BYTES];
    enum viz_orders_end end = VIZ_WINDOW_CLOSED;
    for (ssize_t length = 0; (length = recv(socket, line, sizeof line - 1, 0)) > 0;) {
        struct report_text answer = refusal;
        line[length] = '\0';
        const bool wants_next = strcmp(line, ORDER_LINES_NEXT) == 0;
        if (!wants_next && strcmp(line, ORDER_LINES_PREVIOUS) != 0) {
            const bool runs_again = branches != NULL && take_line(orders, branches, line, &answer);
            viz_orders_answer(socket, runs_again ? ORDER_LINES_AGAIN : ORDER_LINES_SAID,
                              answer.bytes);
        } else if (orders->has_other_cells) {
            end = wants_next ? VIZ_WANTS_NEXT_CELL : VIZ_WANTS_PREVIOUS_CELL;
            break;
        } else {
            viz_orders_answer(socket, ORDER_LINES_SAID, "This file has no other cell");
        }
    }
    if (branches != NULL) {
        branches_print_unsaved(branches, stderr);
    }
    branches_free(branches);
    return end;
}
