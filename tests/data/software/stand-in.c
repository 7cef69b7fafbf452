/* tests/data/software/stand-in.c - stands in for Linux and the agent, so that the run's end of the
 * channel is tested without a download. It is also the server: its data lie in its memory, and go
 * with a boot or a kill. tests/lib/tools/stand-in.sh makes it the kernel of all images.
 *
 *     jobs       add N, list, write N, read, stale (the value before), print TEXT, say LINES,
 *                exit N, hang, settings, flood, chatter, junk, cas OLD NEW, drain (list and forget),
 *                die STATUS (the service does), if A B THEN|ELSE, after TICKS THEN|ELSE,
 *                random, maze sometimes|guidance|edges|nothing
 *     services   fails, once (fails after a kill), and any other command, which is ready at once */
#include "guests/agent/channel.h"
#include "guests/guest.h"

#define VALUES_MAX 4096U

static struct {
    struct agent_order head;
    char texts[AGENT_ORDER_BYTES];
} order;
static uint32_t values[VALUES_MAX], value_count;
static bool is_down[AGENT_SERVICES_MAX], starts_once;

static size_t length_to(const char *text, char end)
{
    size_t length = 0;
    while (text[length] != end && text[length] != '\0') {
        length++;
    }
    return length;
}

static const char *text_at(uint32_t index)
{
    const char *text = order.texts;
    while (index-- > 0) {
        text += length_to(text, '\0') + 1;
    }
    return text;
}

static bool begins(const char *text, const char *word)
{
    while (*word != '\0' && *text == *word) {
        text++, word++;
    }
    return *word == '\0';
}

static void tell(enum channel_call call, enum agent_state state, uint32_t status)
{
    const struct agent_news news = {state, status};
    channel_send(call, order.head.number, &news, sizeof news);
}

static void print(enum channel_call call, const char *text)
{
    channel_send(call, order.head.number, text, length_to(text, '\0'));
}

static void print_number(uint32_t number)
{
    char digits[12], *first = digits + sizeof digits - 2;
    first[0] = '\n';
    first[1] = '\0';
    do {
        *--first = (char)('0' + (number % 10));
    } while ((number /= 10) > 0);
    print(CHANNEL_OUTPUT, first);
}

static uint32_t number_of(const char *text)
{
    uint32_t number = 0;
    for (; *text >= '0' && *text <= '9'; text++) {
        number = (10 * number) + (uint32_t)(*text - '0');
    }
    return number;
}

/* NOLINTBEGIN(performance-no-int-to-ptr): a guest knows its memory by addresses. */

/* Each call, with numbers, places and lengths that are wrong. */
static void send_junk(void)
{
    static const uint32_t places[] = {0, 0x9fff0, 0x100000, 0xfee00000, 0xfffffff0};
    static const uint32_t lengths[] = {0, 7, 8, 5000, CHANNEL_BYTES_MAX + 1, 0xffffffff};
    for (uint32_t call = 0; call < CHANNEL_CALLS + 2; call++) {
        for (uint32_t i = 0; i < 5 * 6 * 2 && call != CHANNEL_SETTINGS && call != CHANNEL_ORDER;
             i++) {
            (void)channel_call((enum channel_call)call, i % 2 == 0 ? 31 : 0xffffff,
                               (const void *)places[i / 2 % 5], lengths[i / 10]);
        }
    }
    print(CHANNEL_ERRORS, "\033[31mred\033[0m \033]0;title\007<b>\xff\xc2\x9b\n");
}

static void misbehave(const char *command)
{
    char *room = (char *)guest_free();
    if (begins(command, "junk")) {
        send_junk();
    }
    while (begins(command, "flood") && channel_call(CHANNEL_SAY, 0, room, CHANNEL_BYTES_MAX) == 0) {
    }
    for (uint32_t i = 0; begins(command, "chatter") && i < 300000; i++) {
        room[i] = '\n';
    }
    if (begins(command, "chatter")) {
        channel_send(CHANNEL_ERRORS, order.head.number, room, 300000);
    }
}

static const char *behind(const char *text, char end)
{
    return text + length_to(text, end) + 1;
}

/* Follows `if`, which compares the first letters of two words, and `after`. */
static const char *choose(const char *command)
{
    while (begins(command, "if") || begins(command, "after")) {
        const char *first = behind(command, ' '), *second = behind(first, ' ');
        bool is_if = begins(command, "if");
        bool holds = is_if ? *first == *second : guest_ticks() > number_of(first);
        command = !holds ? behind(command, '|') : is_if ? behind(second, ' ') : second;
    }
    return command;
}

/* Marks each door that a random number opens. Returns whether all seven have opened. */
static bool walk_maze(const char *marks)
{
    static char sometimes[] = "{\"antithesis_assert\": {\"assert_type\": \"sometimes\", "
                              "\"condition\": true, \"message\": \"0\"}}";
    static char guidance[] =
        "{\"antithesis_guidance\": {\"id\": \"depth\", \"guidance_data\": {\"left\": 0}}}";
    for (int door = '1'; door <= '7'; door++) {
        if ((channel_call(CHANNEL_RANDOM, 0, NULL, 0) & 3) != 0) {
            return false;
        }
        sometimes[sizeof sometimes - 5] = guidance[sizeof guidance - 5] = (char)door;
        if (begins(marks, "edges")) {
            (void)channel_call(CHANNEL_EDGE, 0, NULL, (size_t)door);
        } else if (!begins(marks, "nothing")) {
            const char *message = begins(marks, "guidance") ? guidance : sometimes;
            channel_send(CHANNEL_SAY, 0, message, length_to(message, '\0'));
        }
    }
    return true;
}

static void run_job(const char *command)
{
    const char *rest = behind(command, ' ');
    if (begins(command, "cas")) {
        bool fits = value_count > 0 && values[value_count - 1] == number_of(rest);
        command = fits ? "write" : "exit";
        rest = fits ? behind(rest, ' ') : "1";
    }

    if ((begins(command, "add") || begins(command, "write")) && value_count < VALUES_MAX) {
        values[value_count++] = number_of(rest);
    } else if (begins(command, "list") || begins(command, "drain")) {
        for (uint32_t i = 0; i < value_count; i++) {
            print_number(values[i]);
        }
        value_count = begins(command, "drain") ? 0 : value_count;
    } else if (begins(command, "die")) {
        const struct agent_news news[] = {{AGENT_ENDED, number_of(rest)}, {AGENT_READY, 0}};
        channel_send(CHANNEL_SERVICE, 0, &news[0], sizeof *news);
        channel_send(CHANNEL_SERVICE, 0, &news[1], sizeof *news);
    } else if ((begins(command, "read") || begins(command, "stale")) && value_count > 0) {
        print_number(values[value_count - 1 - (begins(command, "stale") && value_count > 1)]);
    } else if (begins(command, "random")) {
        print_number((uint32_t)channel_call(CHANNEL_RANDOM, 0, NULL, 0));
    } else if (begins(command, "maze") && walk_maze(rest)) {
        command = "exit";
        rest = "1";
    } else if (begins(command, "print")) {
        print(CHANNEL_OUTPUT, rest);
    } else if (begins(command, "settings")) {
        char *text = (char *)guest_free();
        channel_send(CHANNEL_OUTPUT, order.head.number, text,
                     channel_ask(CHANNEL_SETTINGS, text, CHANNEL_BYTES_MAX));
    }

    for (; begins(command, "say") && *rest != '\0' && *rest != '|'; rest += *rest == '\n') {
        channel_send(CHANNEL_SAY, 0, rest, length_to(rest, '\n'));
        rest += length_to(rest, '\n');
    }

    misbehave(command);
    if (!begins(command, "hang")) {
        tell(CHANNEL_ENDED, AGENT_ENDED,
             is_down[0]                ? 1
             : begins(command, "exit") ? number_of(rest)
                                       : 0);
    }
}

/* NOLINTEND(performance-no-int-to-ptr) */

static void start_service(bool fails)
{
    tell(CHANNEL_SERVICE, AGENT_STARTED, 0);
    print(CHANNEL_LOG, fails ? "no such file\n" : "listening\n");
    tell(CHANNEL_SERVICE, fails ? AGENT_ENDED : AGENT_READY, fails);
}

static void hold_service(uint32_t holds)
{
    bool was_down = is_down[order.head.number] || (holds & AGENT_KILLED) != 0;
    if ((holds & AGENT_KILLED) != 0) {
        value_count = 0;
        tell(CHANNEL_SERVICE, AGENT_WAS_KILLED, 137);
    }
    is_down[order.head.number] = (holds & (AGENT_DOWN | AGENT_PAUSED)) != 0;
    if (was_down && !is_down[order.head.number]) {
        start_service(starts_once);
    }
}

void guest_main(void)
{
    guest_timer(100);
    guest_sleep(10);
    while (channel_call(CHANNEL_RESUME, 0, NULL, 0) < 0) {
    }
    channel_send(CHANNEL_BOOTED, 0, NULL, 0);
    for (bool has_rung = true;; guest_sleep(guest_ticks() + 1)) {
        while ((guest_in8(0x2fd) & 1) != 0) {
            has_rung = guest_in8(0x2f8) != 0;
        }
        while (has_rung && (has_rung = channel_ask(CHANNEL_ORDER, &order, sizeof order) > 0)) {
            if (order.head.verb == AGENT_ADD) {
                starts_once = begins(text_at(2), "once");
                start_service(begins(text_at(2), "fails"));
            } else if (order.head.verb == AGENT_HOLD) {
                hold_service(order.head.holds);
            } else if (order.head.verb == AGENT_RUN) {
                run_job(choose(text_at(1)));
            }
        }
    }
}
