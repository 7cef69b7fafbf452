/* The verdict as a function of results (checks/verdict/verdict.h). */
#include "checks/verdict/verdict.h"

#include <criterion/criterion.h>
#include <jansson.h>
#include <string.h>

/* Each result has a state and two flags, and is of one of two kinds. */
enum { FORMS = VERDICT_STATES * 8 };

static struct verdict_result result_of_form(uint32_t form)
{
    return (struct verdict_result){.kind = (form & 1U) != 0 ? VERDICT_ORACLE : VERDICT_SERVICE,
                                   .is_required = (form & 2U) != 0,
                                   .is_evidence = (form & 4U) != 0,
                                   .state = (enum verdict_state)(form / 8),
                                   .seen = form};
}

/* V1 to V4, as a reader of the manual would compute the exit status. */
static int model_status(const struct verdict_list *list)
{
    bool oracle_failed = false;
    bool failed = false;
    bool is_open = false;
    bool has_evidence = false;
    for (const struct verdict_result *each = list->items; each < list->items + list->count;
         each++) {
        const bool fails = each->is_required && each->state == VERDICT_FAILED;
        failed |= fails;
        oracle_failed |= fails && each->kind == VERDICT_ORACLE;
        is_open |= each->is_required && each->state == VERDICT_NOT_JUDGED;
        has_evidence |=
            each->is_evidence && (each->state == VERDICT_HELD || each->state == VERDICT_KNOWN);
    }
    if (failed) {
        return oracle_failed ? 5 : 1;
    }
    return is_open || !has_evidence ? 4 : 0;
}

Test(verdict, every_list_of_three_results_gives_the_status_of_the_model)
{
    uint32_t wrong = 0;
    for (uint32_t code = 0; code < FORMS * FORMS * FORMS; code++) {
        struct verdict_list list = {0};
        for (uint32_t rest = code, i = 0; i < 3; i++, rest /= FORMS) {
            verdict_add(&list, result_of_form(rest % FORMS), "a", "");
        }
        wrong += verdict_exit_status(&list) != model_status(&list);
        verdict_list_close(&list);
    }
    cr_expect_eq(wrong, 0);
}

Test(verdict, an_empty_list_is_no_pass)
{
    const struct verdict_list list = {0};
    cr_expect_eq(verdict_of(&list), RUN_UNKNOWN);
}

Test(verdict, a_long_name_is_cut_between_characters)
{
    struct report_text name = {0};
    struct verdict_list list = {0};
    for (uint32_t i = 0; i < VERDICT_NAME_BYTES; i++) {
        report_add(&name, "\xc3\xa4");
    }
    verdict_add(&list, result_of_form(0), name.bytes, "");
    cr_expect_eq(strlen(list.items[0].name), VERDICT_NAME_BYTES - 2);
    verdict_list_close(&list);
}

Test(verdict, json_gives_the_list_back_and_refuses_another_form)
{
    struct verdict_list list = {0};
    struct verdict_list read = {0};
    for (uint32_t form = 0; form < FORMS; form++) {
        verdict_add(&list, result_of_form(form), "a \"name\"", "a reason");
    }
    json_t *array = verdict_list_json(&list);
    cr_assert(verdict_list_read(&read, array));
    json_t *again = verdict_list_json(&read);
    cr_expect(json_equal(array, again));
    json_object_set_new(json_array_get(again, 0), "state", json_string("fine"));
    cr_expect_not(verdict_list_read(&read, again));
    cr_expect_not(verdict_list_read(&read, json_array_get(array, 0)));
    json_decref(array);
    json_decref(again);
    verdict_list_close(&list);
    verdict_list_close(&read);
}
