/* report/account_headline.c - says a run in one short sentence, for the top of its page. */
#include "report/account.h"

#include <ctype.h>
#include <string.h>

#define HEADLINE_BYTES 72U
/* A shorter wait or pause matters less than the result of an order. */
#define MINOR_NS (10 * SIM_S)

static bool is_minor(const struct sentence *sentence)
{
    const struct sentence_traits *traits = &sentence->traits;
    return traits->harm <= HARM_AT_RISK ||
           ((traits->harm == HARM_WAIT || traits->harm == HARM_INTERRUPTION) &&
            traits->size < MINOR_NS);
}

/* Returns the line that the headline shortens: what decided the verdict, or else the worst harm,
 * or else the first line. */
static const struct account_line *main_line(const struct account *account)
{
    const struct account_line *first = NULL;
    const struct account_line *worst = NULL;
    for (const struct account_line *line = account->lines; line < account->lines + account->count;
         line++) {
        if (line->heading == HEADING_ALARM || line->heading == HEADING_CAUSE) {
            return line;
        }
        if (line->sentence != NULL && !is_minor(line->sentence) &&
            (worst == NULL || line->sentence < worst->sentence)) {
            worst = line;
        }
        first = first == NULL && line->sentence != NULL ? line : first;
    }
    if (account->result->verdict == RUN_FAIL) {
        return account->lines;
    }
    return worst != NULL ? worst : first;
}

static void cut_at(struct report_text *text, const char *mark)
{
    const char *at = strstr(text->bytes, mark);
    if (at != NULL) {
        text->length = (size_t)(at - text->bytes);
        text->bytes[text->length] = '\0';
    }
}

/* Returns the main clause of a sentence, without the time at which an order was given. */
static struct report_text main_clause(const char *sentence)
{
    static const char ordered[] = ", ordered at ";
    static const char *const ends[] = {"; ", ": ", ". ", " because ", ", from ", ", while "};
    static const char *const later_ends[] = {" (", ", ", " and ", " when "};
    struct report_text text = {0};
    const char *when = strstr(sentence, ordered);
    const char *rest = when != NULL ? strchr(when + strlen(ordered), ',') : NULL;
    if (rest != NULL) {
        report_add(&text, "%.*s%s", (int)(when - sentence), sentence, rest + 1);
    } else {
        report_add(&text, "%s", sentence);
    }
    for (size_t i = 0; i < sizeof ends / sizeof *ends; i++) {
        cut_at(&text, ends[i]);
    }
    for (size_t i = 0; i < sizeof later_ends / sizeof *later_ends; i++) {
        if (text.length > HEADLINE_BYTES) {
            cut_at(&text, later_ends[i]);
        }
    }
    return text;
}

/* Returns whether the text begins with a word of the report. A name keeps its small letter. */
static bool begins_with_own_word(const char *text)
{
    static const char *const words[] = {"the ",     "at ",       "no ",      "not ",
                                        "in ",      "adding ",   "turning ", "sending ",
                                        "pausing ", "resuming ", "snapshot "};
    for (size_t i = 0; i < sizeof words / sizeof *words; i++) {
        if (strncmp(text, words[i], strlen(words[i])) == 0) {
            return true;
        }
    }
    return false;
}

/* Returns the clause of a harmless cause that has the figure which failed its expectation. Its
 * main clause might tell of a success. The result is empty if no clause has the figure. */
static struct report_text clause_with_figure(const struct account *account,
                                             const struct sentence *cause)
{
    struct judge_expectation expectation;
    struct report_text figure = {0};
    judge_expectation(account->result->judge, cause->expectation, &expectation);
    report_add(&figure, "%s", expectation.actual);
    cut_at(&figure, " +-");
    cut_at(&figure, " (");
    for (const char *at = cause->text; at != NULL; at = strstr(at, "; ")) {
        at += at == cause->text ? 0 : strlen("; ");
        const struct report_text clause = main_clause(at);
        if (text_has_name(clause.bytes, figure.bytes) && strncmp(at, "it ", strlen("it ")) != 0) {
            return clause;
        }
    }
    return (struct report_text){0};
}

struct report_text account_headline(const struct account *account)
{
    const struct account_line *line = main_line(account);
    struct report_text text = {0};
    if (line->heading == HEADING_CAUSE && account->result->verdict == RUN_FAIL &&
        line->sentence->traits.harm == HARM_NONE) {
        text = clause_with_figure(account, line->sentence);
    } else if (line->sentence != NULL && line->sentence->gist != NULL) {
        report_add(&text, "%s", line->sentence->gist);
    } else if (line->heading != HEADING_EXPECTATION) {
        text = main_clause(line->text);
    }
    if (text.length == 0) {
        report_add(&text, "An expectation was not met");
    }
    if (begins_with_own_word(text.bytes)) {
        text.bytes[0] = (char)toupper((unsigned char)text.bytes[0]);
    }
    report_add(&text, ".");
    return text;
}
