/* language/rules/frame_filter.c - finds the host names in a pcap filter, and replaces them. */
#include "language/rules/frame_filter.h"

#include <arpa/inet.h>
#include <stdlib.h>
#include <string.h>
#include <strings.h>

#include "base/ip6_text.h"
#include "language/hosts/scenario_networks.h"
#include "language/vms/scenario_vms.h"
#include "nic/capture/pcap_filter.h"
#include "nic/frame_bytes.h"
#include "sim/assert.h"

#define WHY_BYTES       256u
#define WORD_CHARACTERS "ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789-_.:\\"

/* The words of pcap-filter(7). A qualifier holds until the next one: "host a or b". */
static const char host_qualifiers[] = " host src dst net gateway ";
static const char other_qualifiers[] = " port portrange proto protochain ";
static const char unused_protocols[] =
    " ip6 icmp6 sctp igmp igrp pim vrrp carp ah esp atalk aarp decnet lat sca moprc mopdl iso"
    " osi esis isis clnp stp ipx netbeui llc vlan mpls pppoed pppoes geneve vxlan ";
static const char other_keywords[] =
    " and or not ether link ppp slip fddi tr wlan ip arp rarp tcp udp icmp mask less greater byte"
    " len length broadcast multicast inbound outbound tcpflags icmptype icmpcode icmp6type"
    " icmp6code ";

struct translation {
    const struct scenario *scenario;
    FILE *out;
    bool expects_host; /* The current qualifier takes a host or a network. */
    bool expects_net, expects_mac;
    bool after_ether;
    char error[WHY_BYTES], warning[WHY_BYTES];
};

static bool is_in(const char *list, const char *word)
{
    char spaced[WHY_BYTES + 2];
    snprintf(spaced, sizeof spaced, " %s ", word);
    return strstr(list, spaced) != NULL;
}

static bool is_keyword(const char *word)
{
    return is_in(unused_protocols, word) || is_in(other_keywords, word) ||
           (strchr(word, '.') == NULL &&
            (strncmp(word, "tcp-", 4) == 0 || strncmp(word, "icmp-", 5) == 0 ||
             strncmp(word, "icmp6-", 6) == 0));
}

/* Returns whether a word is a number, or an IPv4, IPv6 or MAC address. */
static bool is_numeric(const char *word, bool may_be_mac)
{
    bool may_be_hex = may_be_mac || strchr(word, ':') != NULL || strncasecmp(word, "0x", 2) == 0;
    return word[strspn(word, may_be_hex ? "0123456789.-:abcdefABCDEFxX" : "0123456789.-")] == '\0';
}

static bool is_machine(struct scenario_part part)
{
    return part.kind == SCENARIO_NODE || part.kind == SCENARIO_CLIENT || part.kind == SCENARIO_VM;
}

/* Returns whether any guest is a PC. Such a guest runs its own code, and can send any frame. */
static bool has_pcs(const struct scenario *scenario)
{
    for (uint32_t i = 0; i < scenario->vm_count; i++) {
        if (scenario->vms[i].guest.machine == SCENARIO_PC) {
            return true;
        }
    }
    return false;
}

static bool is_unused_address(const struct scenario *scenario, const char *word)
{
    struct in_addr parsed;
    if (inet_pton(AF_INET, word, &parsed) != 1) {
        return false;
    }
    for (uint32_t i = 0; i < scenario->network_count; i++) {
        uint32_t host = ntohl(parsed.s_addr) - scenario->networks[i].subnet.address;
        if (host >> 24 != 0) {
            continue;
        }
        for (uint32_t k = scenario->networks[i].reserved_count; k-- > 0;) {
            if (scenario->networks[i].reserved[k] == ntohl(parsed.s_addr)) {
                return false;
            }
            host -= scenario->networks[i].reserved[k] < ntohl(parsed.s_addr);
        }
        if (scenario_machine_of_mac(scenario, scenario_mac(i, host)).kind != SCENARIO_NO_PART) {
            return false;
        }
    }
    return true;
}

/* Returns a machine's host number on one of its networks. Its IP and MAC addresses there derive
 * from that number. */
static uint32_t host_number(const struct scenario *scenario, struct scenario_part machine,
                            uint32_t network)
{
    for (uint32_t host = 1;; host++) {
        struct scenario_part owner = scenario_machine_of_mac(scenario, scenario_mac(network, host));
        SIM_ASSERT(owner.kind != SCENARIO_NO_PART);
        if (owner.kind == machine.kind && owner.index == machine.index) {
            return host;
        }
    }
}

/* Writes the machine's IP or MAC addresses to the filter, as "(A or B)". Sets `t->error` if it has
 * none. */
static void put_addresses(struct translation *t, struct scenario_part machine)
{
    const struct scenario_indices *nics = scenario_part_nics(t->scenario, machine);
    const char *separator = "(";
    for (uint32_t i = 0; i < nics->count; i++) {
        uint32_t network = nics->items[i];
        if (network >= t->scenario->network_count) {
            continue; /* an unknown name, which has been reported */
        }
        uint32_t host = host_number(t->scenario, machine, network);
        uint64_t address = t->expects_mac ? scenario_mac(network, host)
                                          : scenario_address(t->scenario, network, host);
        for (int shift = t->expects_mac ? 40 : 24; shift >= 0; shift -= 8) {
            fprintf(t->out, t->expects_mac ? "%s%02x" : "%s%u", separator,
                    (unsigned)(address >> shift & 255));
            separator = t->expects_mac ? ":" : ".";
        }
        separator = " or ";
    }
    fputc(')', t->out);
    if (separator[0] == '(') {
        snprintf(t->error, WHY_BYTES, "'%s' is on no network, so it has no address",
                 scenario_part_name(t->scenario, machine));
    }
}

/* Sets `t->error` to say that `word` is neither an address nor a machine, and suggests a similar
 * name. */
static void refuse_name(struct translation *t, const char *word)
{
    char quoted[DIAGNOSTICS_QUOTE_BYTES], hint[DIAGNOSTICS_QUOTE_BYTES];
    struct nearest_word nearest;
    nearest_word_init(&nearest, word);
    for (uint32_t i = 0; i < t->scenario->name_count; i++) {
        if (is_machine(t->scenario->names[i].part)) {
            nearest_word_offer(&nearest, t->scenario->names[i].name);
        }
    }
    snprintf(t->error, WHY_BYTES, "%s is neither an address nor a machine of this scenario%s",
             diagnostics_quote(word, quoted), nearest_word_hint(&nearest, hint));
}

/* Copies one word of a filter to the output, replacing a machine's name with its addresses. It
 * tracks qualifiers such as `host`, and may set `t->error` or `t->warning`. */
static void translate_word(struct translation *t, const char *word)
{
    bool after_ether = t->after_ether;
    t->after_ether = is_in(" ether link ", word) || (after_ether && is_in(" src dst ", word));

    if (is_in(host_qualifiers, word) || is_in(other_qualifiers, word)) {
        t->expects_host = is_in(host_qualifiers, word);
        t->expects_net = strcmp(word, "net") == 0;
        t->expects_mac = after_ether;
    } else if (is_in(" inbound outbound ifindex ", word)) {
        snprintf(t->error, WHY_BYTES,
                 "'%.40s' can never match, because a link has no side of its own; `src NAME` and "
                 "`dst NAME` give a direction",
                 word);
    } else if (ip6_text_is_address(word)) {
        snprintf(t->warning, WHY_BYTES, "'%.60s' " IP6_TEXT_REFUSAL, word);
    } else if (is_in(unused_protocols, word)) {
        snprintf(t->warning, WHY_BYTES, "no machine of this scenario sends %.40s", word);
    } else if (t->expects_host && !is_keyword(word)) {
        struct scenario_part part = scenario_find(t->scenario, word + (word[0] == '\\'));
        if (is_machine(part)) {
            put_addresses(t, part);
            return;
        }
        if (!is_numeric(word, t->expects_mac && strlen(word) >= 12)) {
            refuse_name(t, word);
        } else if (!t->expects_net && is_unused_address(t->scenario, word)) {
            snprintf(t->warning, WHY_BYTES,
                     "no machine of this scenario has the address %.40s; a machine's name can "
                     "stand for its address",
                     word);
        }
    }

    fputs(word, t->out);
}

/* Returns the filter with machine names replaced by addresses. The caller frees the result. */
static char *translate(struct translation *t, const char *expression)
{
    char *text = NULL, word[WHY_BYTES];
    size_t text_length = 0;
    t->out = open_memstream(&text, &text_length);
    SIM_ASSERT(t->out != NULL);
    for (const char *at = expression; *at != '\0' && t->error[0] == '\0';) {
        size_t length = strspn(at, WORD_CHARACTERS);
        if (length > 0) {
            snprintf(word, sizeof word, "%.*s", (int)length, at);
            translate_word(t, word);
        } else { /* the offset in "tcp[13:1]" names no host */
            length = *at == '[' ? strcspn(at, "]") : 1;
            fwrite(at, 1, length, t->out);
        }
        at += length;
    }
    int closed = fclose(t->out);
    SIM_ASSERT(closed == 0);
    return text;
}

enum link_framing frame_filter_framing(const struct scenario *scenario, struct scenario_part link)
{
    bool is_ppp = link.kind == SCENARIO_LINK &&
                  scenario->networks[scenario->links[link.index].network].framing == SCENARIO_PPP;
    return is_ppp ? LINK_PPP : LINK_ETHERNET;
}

/* Replaces the machine names in a filter and compiles it for the link's framing. Returns NULL on
 * failure, with the reason in `t->error`. */
static struct pcap_filter *compile(struct translation *t, const char *expression,
                                   struct scenario_part link)
{
    char why[WHY_BYTES - 32];
    if (strlen(expression) > FRAME_FILTER_BYTES_MAX) {
        snprintf(t->error, WHY_BYTES, "the filter is longer than %u characters",
                 FRAME_FILTER_BYTES_MAX);
        return NULL;
    }
    char *text = translate(t, expression);
    struct pcap_filter *filter = NULL;
    if (t->error[0] == '\0') {
        filter = pcap_filter_new(text, frame_filter_framing(t->scenario, link), why, sizeof why);
        if (filter == NULL) {
            snprintf(t->error, WHY_BYTES, "libpcap refuses this filter: %s", why);
        }
    }
    free(text);
    return filter;
}

void frame_filter_check(const struct scenario *scenario, const char *expression,
                        struct scenario_part link, struct source_place place,
                        struct diagnostics *diagnostics)
{
    struct translation translation = {.scenario = scenario};
    struct pcap_filter *filter = compile(&translation, expression, link);
    if (filter == NULL) {
        diagnostics_error(diagnostics, place, "%s", translation.error);
    } else if (translation.warning[0] != '\0' && !has_pcs(scenario)) {
        diagnostics_warning(diagnostics, place, "%s", translation.warning);
    } else if (!has_pcs(scenario) && !pcap_filter_can_match(filter)) {
        diagnostics_warning(diagnostics, place,
                            "this filter can never match: the frames of this link are %sICMP, TCP "
                            "and UDP over IPv4, of at most %u bytes",
                            frame_filter_framing(scenario, link) == LINK_PPP ? "" : "ARP, ",
                            FRAME_BYTES_MAX);
    }
    pcap_filter_free(filter);
}

struct pcap_filter *frame_filter_new(const struct scenario *scenario, const char *expression,
                                     struct scenario_part link)
{
    if (expression == NULL) {
        return NULL;
    }
    struct pcap_filter *filter =
        compile(&(struct translation){.scenario = scenario}, expression, link);
    SIM_ASSERT(filter != NULL);
    return filter;
}
