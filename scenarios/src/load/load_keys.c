/* The keys of every object of the format, in the order in which messages and the schema list them.
 *
 * The knobs of links, hosts and the like are in tables of their own; these are the keys with code
 * of their own in the loader. */
#include "scenarios/src/load/load.h"

/* A key, and the definition of its value in the schema: of values.schema, or an object below; with
 * a
 * '*' an array of them, with a '+' of at least one. */
#define KEY(key, value, text)                                                                      \
    {                                                                                              \
        .type = SIM_KNOB_OTHER, .name = key, .definition = value,                                  \
        .summary = SIM_KNOB_SUMMARY(text)                                                          \
    }
#define KEY_WITH(key, other, value, text)                                                          \
    {                                                                                              \
        .type = SIM_KNOB_OTHER, .name = key, .needs = other, .definition = value,                  \
        .summary = SIM_KNOB_SUMMARY(text)                                                          \
    }
#define NEED(key, value, text)                                                                     \
    {                                                                                              \
        .type = SIM_KNOB_OTHER, .flags = SIM_KNOB_REQUIRED, .name = key, .definition = value,      \
        .summary = SIM_KNOB_SUMMARY(text)                                                          \
    }
#define COUNT(key, low, high, usual, text)                                                         \
    {                                                                                              \
        .type = SIM_KNOB_COUNT, .name = key, .minimum = low, .maximum = high, .standard = usual,   \
        .summary = SIM_KNOB_SUMMARY(text)                                                          \
    }
#define NEED_COUNT(key, low, high, text)                                                           \
    {                                                                                              \
        .type = SIM_KNOB_COUNT, .flags = SIM_KNOB_REQUIRED, .name = key, .minimum = low,           \
        .maximum = high, .summary = SIM_KNOB_SUMMARY(text)                                         \
    }
#define LIST(...)                                                                                  \
    (const char *const[])                                                                          \
    {                                                                                              \
        __VA_ARGS__, NULL                                                                          \
    }
#define CHOICE(key, text, ...)                                                                     \
    {                                                                                              \
        .type = SIM_KNOB_CHOICE, .name = key, .summary = SIM_KNOB_SUMMARY(text),                   \
        .choices = LIST(__VA_ARGS__)                                                               \
    }
#define END                                                                                        \
    {                                                                                              \
        .type = SIM_KNOB_END                                                                       \
    }

static const struct sim_knob scenario_keys[] = {
    KEY("$schema", "text", "This schema, for editors."),
    NEED("title", "sentence", "What this shows, in a sentence."),
    NEED("why", "sentence", "Why it matters."),
    KEY("lesson", "text", "What to learn from it, and what to try next."),
    KEY("steps", "lesson_step*", "A lesson that the page presents step by step."),
    KEY("source", "text", "The source of the numbers or of the incident."),
    KEY("answer", "text",
        "The answer to the title's question, printed first in a run's output. {NAME} is replaced "
        "by the value of a measure: \"{acked_lost} acknowledged records are lost\"."),
    KEY("duration", "positive_duration",
        "The virtual time during which faults occur and safety is checked. Optional if there is a "
        "test, since the run then ends with its tests."),
    CHOICE("faults_from",
           "When the duration and the times of faults begin to count: at the start of the run, or "
           "of the test's command.",
           "start", "test"),
    KEY("seed", "seed", "The default seed. Write a seed of 2^53 or more as a string."),
    COUNT("seeds", 1, 1000000, 0,
          "Makes the scenario a regression test: `sweep` without --seeds runs so many seeds, from "
          "\"seed\" on."),
    KEY("settle", "duration",
        "The time allowed for progress, and then for convergence, after faults are healed at the "
        "end. Default: 10s if liveness or convergence is checked, else 0s."),
    KEY("hunt", "hunt",
        "For a hunt with a test: the lists faults, survives, spare and accept, like its options."),
    CHOICE("healed",
           "Whose faults end before progress is demanded: those of a random majority of each "
           "group, or all.",
           "majority", "all"),
    CHOICE("ties",
           "The order of simultaneous events: as they were scheduled, or shuffled by the seed.",
           "sequence", "shuffled"),
    COUNT("max_events", 1, JSON_INTEGER_MAX, 0,
          "The event limit. A run that reaches it is cut short, and checks not violated by then "
          "are unknown. Default: 500 million."),
    KEY("memory", "size", "The memory limit of a run, at least 1MiB. Default: 256MiB."),
    KEY("plugins", "text*",
        "Shared libraries with node kinds, relative to this file; loaded only with --trust."),
    KEY("topology", "topology", "Zones, hosts and links."),
    NEED("nodes", "nodes+", "Groups of nodes."),
    KEY("clients", "clients*", "Workloads."),
    KEY("administrators", "name*", "Names of administrators, who change settings and firewalls."),
    KEY("faults", "fault*", "What goes wrong, and when."),
    KEY("swarm", "swarm_rules", "Random faults, in addition to \"faults\"."),
    KEY("fates", "fate*", "What happens to individual messages, as `fallacy shrink` writes them."),
    KEY("checks", "checks",
        "The checks to run; \"all\" means the invariants and liveness. Default: the "
        "invariants, and those that \"expect\" names. With [], only the latter."),
    KEY("expect", "expect",
        "The verdict that each check must have; \"sometimes\" means that some seed of a sweep must "
        "violate it. For a measure, a limit: \"write_outage_max\": \"<= 10s\"."),
    KEY("expect_over_seeds", "expect_over_seeds",
        "What must be true of many seeds together: \"write_outage_max\": {\"p95\": \"<= 5s\"}, "
        "\"liveness\": {\"holds\": \">= 99%\"}. Checked by `sweep` and `lab`."),
    KEY("matrix", "matrix",
        "Settings to vary, each with its values: `fallacy lab` runs every combination."),
    KEY("systems", "system+", "Named variants of the scenario: `fallacy lab` compares them all."),
    KEY("system", "text", "The name of the variant to run."),
    KEY("report", "report", "What `fallacy lab` prints: measures, ladder, pacelc or violations."),
    END};

static const struct sim_knob topology_keys[] = {
    KEY("regions", "regions",
        "Round-trip times between regions: the name of a built-in table, a CSV file, or an object "
        "such as {\"a\": {\"b\": \"70ms\"}}. Each zone then names its region."),
    KEY("zones", "zones",
        "An array of zones in one region (0.38 ms apart, one way). With \"regions\": an object "
        "that maps each zone to its region, or an array of regions."),
    KEY("links", "links",
        "Link settings: {\"default\": {...}} for all links, or an array of rules. A later rule "
        "overrides the settings that it names."),
    KEY("hosts", "host", "The defaults for all hosts, which a group can override."), END};

static const struct sim_knob link_keys[] = {
    KEY("between", "two_sides", "Two selections of nodes. The rule applies in both directions."),
    KEY("from", "selection", "The senders, for a rule in one direction. Default: all."),
    KEY("to", "selection", "The receivers, for a rule in one direction. Default: all."), END};

static const struct sim_knob nodes_keys[] = {
    NEED("kind", "kind_name", "The node kind; see `fallacy list nodes`."),
    KEY("name", "name", "The group's name. Only a test may omit it."),
    COUNT("count", 1, SIM_NODES_MAX, 1, "The number of nodes."),
    KEY("compose", "compose",
        "For a service or test, the source of its settings: compose \"files\" in its folder, "
        "\"profiles\", the \"service\", and the \"variables\" that must be set. \"config\" wins."),
    KEY("zone", "text", "The zone; optional if there is only one."),
    KEY("zones", "text+", "Zones, assigned round-robin."),
    KEY("start", "node_start",
        "How many of the nodes run at the start, or \"absent\" for none. The others wait for a "
        "\"join\" fault."),
    KEY("config", "config", "The settings of the node kind; see `fallacy list nodes KIND`."),
    KEY("bugs", "text*", "Planted bugs to switch on; see `fallacy list bugs`."),
    KEY("host", "host", "A host: cpu, clock, disk, network card."),
    END};

static const struct sim_knob clients_keys[] = {
    KEY("name", "name", "Default: client."),
    COUNT("count", 1, SIM_NODES_MAX, 1, "The number of clients."),
    KEY("zone", "text", "The zone; optional if there is only one."),
    KEY("zones", "text+", "Zones, assigned round-robin."),
    KEY("target", "text",
        "The group that the clients use; optional if only one group accepts operations."),
    KEY("think", "delay",
        "Closed loop: a client's pause between a response and its next operation. Default: 10ms."),
    KEY("rate", "frequency",
        "Open loop: the operation rate of the whole workload, with Poisson arrivals."),
    KEY("interval", "delay", "Open loop: time between two operations of the whole workload."),
    KEY("operations", "operations", "Relative weights of the operations."),
    KEY("transactions", "transactions",
        "Relative weights of the operations within a transaction, which is atomic. Default: list "
        "reads and appends."),
    KEY("script", "step*", "An explicit list of operations, instead of think, rate or interval."),
    KEY("host", "host", "A host: cpu, clock, disk, network card."),
    END};

static const struct sim_knob step_keys[] = {
    NEED("at", "duration", "When the operation starts."),
    KEY("by", "text", "The client. Default: the first of the workload."),
    KEY("to", "text", "The node to try first. Default: the one that last answered this client."),
    END};

static const struct sim_knob fault_keys[] = {
    KEY("at", "duration_range",
        "When the fault begins; each seed draws its own time from a range. With \"when\": the "
        "earliest time."),
    KEY("when", "condition", "Waits until a node publishes a fact; see `fallacy list nodes KIND`."),
    {.type = SIM_KNOB_CHOICE,
     .name = "before",
     .choices = sim_call_names,
     .summary = SIM_KNOB_SUMMARY(
         "Waits until a selected node is about to make this call, and strikes that node.")},
    {.type = SIM_KNOB_CHOICE,
     .name = "after",
     .choices = sim_call_names,
     .summary = SIM_KNOB_SUMMARY(
         "Waits until a selected node has made this call, and strikes that node.")},
    KEY("file", "text",
        "With \"before\" or \"after\": a pattern for the call's file, such as \"*.wal\"."),
    KEY("to", "text",
        "After a send: its receiver. A disconnect resets only the connections with that node."),
    KEY("skip", "skip",
        "With \"before\" or \"after\": how many such calls pass first. For sends, successive seeds "
        "go through a range such as \"0..9\"."),
    KEY("for", "positive_duration", "How long the fault lasts. Default: it is not undone."),
    KEY("every", "positive_duration",
        "Repeats the fault at this interval, which must be longer than \"for\"."),
    {.type = SIM_KNOB_COUNT,
     .name = "times",
     .minimum = 1,
     .maximum = UINT32_MAX,
     .needs = "every",
     .summary = "With \"every\": the maximum number of repetitions."},
    END};

static const struct sim_knob condition_keys[] = {
    KEY("nodes", "selection", "The nodes to watch. Default: all."),
    NEED("fact", "fact_name", "The fact to watch; see `fallacy list nodes KIND`."),
    KEY("is", "fact_value", "The value, by name or number."),
    KEY("at_least", "fact_value", "This value or more."), END};

static const struct sim_knob partition_keys[] = {
    NEED("shape", "shape",
         "between cuts \"of\" from \"from\". one_way drops what \"of\" sends to \"from\". isolate "
         "cuts off each node of \"of\", or a zone or region as a whole. halves splits the nodes in "
         "two. bridge does the same, but one node reaches both halves. In a ring, each node "
         "reaches only two neighbours."),
    KEY("of", "selection", "The nodes. Default for halves, bridge and ring: all."),
    KEY("from", "selection", "For between and one_way: the other side. Default: all other nodes."),
    END};

static const struct sim_knob swarm_keys[] = {
    KEY("family", "family", "A family of random faults."),
    KEY("families", "family+", "Several families with the same values."),
    KEY("group", "text", "The group; optional if there is only one."),
    KEY("amount", "delay_or_drift",
        "For delay, reorder and disk_slow: the extra delay. For clock_step and clock_drift: the "
        "size."),
    KEY("command", "command_name", "The command to send; see `fallacy list nodes KIND`."),
    END};

static const struct sim_knob fate_keys[] = {
    NEED("from", "text", "The sender, one node or client."),
    NEED("to", "text", "The receiver."),
    KEY("message", "message_name", "The type of message. Default: any."),
    NEED_COUNT("ordinal", 1, UINT32_MAX,
               "The message's number among those on this link, counted from 1."),
    KEY("drop", "true", "true: the message is lost."),
    KEY("delay", "duration", "The message arrives after this delay."),
    KEY("duplicate", "true", "true: the message arrives twice."),
    KEY("corrupt", "true", "true: bits of the message are flipped."),
    KEY("deliver", "true", "true: the message is delivered normally."),
    END};

static const struct sim_knob lesson_step_keys[] = {
    KEY_WITH("predict", "choices", "text",
             "A question. The run is hidden from \"at\" on until it is answered."),
    KEY("run", "text", "What to watch while the run plays."),
    KEY_WITH("see", "at", "text", "What to notice at the moment \"at\"."),
    KEY_WITH("change", "set", "text",
             "Introduces the change \"set\"; the page compares both runs."),
    KEY_WITH("task", "solution", "text", "What to achieve; it is solved when \"expect\" is met."),
    KEY("at", "duration", "The moment to show."),
    KEY("for", "duration", "How much time to show from there."),
    KEY_WITH("choices", "correct", "text+", "predict: the answers."),
    COUNT("correct", 1, JSON_MEMBERS_MAX, 0, "predict: the number of the right answer, from 1."),
    KEY("because", "text", "The explanation, shown afterwards."),
    KEY("set", "pairs",
        "change, or another step with \"show\": paths and their values, as for --set."),
    KEY("expect", "pairs", "Verdicts and limits that the run of this step meets."),
    KEY_WITH("knobs", "task", "matrix",
             "task: the paths that the reader may change, each with its values."),
    COUNT("faults", 0, SIM_FAULTS_MAX, 0, "task: how many faults the reader may add."),
    KEY_WITH("solution", "expect", "pairs", "task: paths and values that solve it."),
    KEY("terms", "text", "Defines the terms that this step is the first to use."),
    KEY("names", "step_names",
        "Names for the page: of paths of \"set\" and \"knobs\", and of places in \"expect\". An "
        "array also names each value of a knob, or the two runs of a change on the live cluster."),
    KEY("show", "live_part+", "The step is shown on the live cluster, with these parts."),
    KEY("draw", "text+", "Fields of the nodes that the playground draws in the diagram."),
    KEY("messages", "text", "The diagram has only the messages that this search finds."),
    END};

static const struct sim_knob system_keys[] = {
    NEED("name", "text", "Its name in tables, and for --set system=NAME."),
    NEED("set", "changes", "Paths and their values, as for --set."),
    KEY("published", "text", "Its PACELC class in the literature, such as PA/EL."),
    KEY("note", "text", "What it models, and why it behaves as it does."), END};

static const struct sim_knob distribution_keys[] = {
    KEY("constant", "quantity", "A constant value."),
    KEY("uniform", "quantity_range", "All values of a range are equally likely: \"1ms..10ms\"."),
    KEY("exponential", "quantity", "An exponential distribution with this mean."),
    KEY("lognormal", "lognormal", "A lognormal distribution."),
    KEY("pareto", "pareto", "A Pareto distribution."),
    KEY("mixture", "mixture_part+", "Up to four parts with weights that add up to 100%."),
    KEY("quantiles", "quantiles", "Up to 16 quantiles in rising order."),
    KEY("cap", "quantity", "Larger values are replaced by this one."),
    END};

static const struct sim_knob lognormal_keys[] = {
    NEED("median", "quantity", "Its median."),
    NEED("sigma", "share", "Standard deviation of the logarithm."), END};

static const struct sim_knob pareto_keys[] = {NEED("minimum", "quantity", "Its smallest value."),
                                              NEED("alpha", "share", "Its exponent."), END};

static const struct sim_knob mixture_part_keys[] = {
    NEED("weight", "probability", "Its weight."),
    KEY("constant", "quantity", "A constant value."),
    KEY("uniform", "quantity_range", "All values of a range are equally likely: \"1ms..10ms\"."),
    KEY("exponential", "quantity", "An exponential distribution with this mean."),
    KEY("lognormal", "lognormal", "A lognormal distribution."),
    KEY("pareto", "pareto", "A Pareto distribution."),
    END};

const struct load_object_info load_objects[LOAD_OBJECT_COUNT] = {
    [LOAD_SCENARIO] = {"scenario", "A Fallacy scenario. docs/scenarios.md explains the format.",
                       .keys = scenario_keys},
    [LOAD_TOPOLOGY] = {"topology", "Zones, hosts and links.", .keys = topology_keys},
    [LOAD_LINK] =
        {"link",
         "A rule for links. Without \"between\", \"from\" and \"to\" it applies to all links.",
         .keys = link_keys, .knobs = sim_link_table},
    [LOAD_HOST] = {"host", "A host: cpu, clock, disk, network card.", .knobs = sim_host_table},
    [LOAD_NODES] =
        {"nodes",
         "A group of nodes of one kind, named NAME1 .. NAMEn, or just NAME if there is one.",
         .keys = nodes_keys},
    [LOAD_CLIENTS] = {"clients",
                      "A workload: clients that send operations to a group of nodes. Each client "
                      "has at most one operation open.",
                      .keys = clients_keys, .knobs = sim_client_table,
                      .one_of = LIST("think", "rate", "interval", "script"), .or_none = true},
    [LOAD_STEP] = {"step",
                   "One operation of a script. It starts at its time, or once the client's "
                   "previous operation has ended.",
                   .keys = step_keys},
    [LOAD_FAULT] = {"fault",
                    "A fault: one action, its start (\"at\", \"when\"), its duration (\"for\") and "
                    "its repetition (\"every\", \"times\").",
                    .keys = fault_keys},
    [LOAD_CONDITION] = {"condition",
                        "Waits until a node publishes a fact; see `fallacy list nodes KIND`.",
                        .keys = condition_keys, .one_of = LIST("is", "at_least")},
    [LOAD_PARTITION] = {"partition", "A network partition.", .keys = partition_keys},
    [LOAD_LINK_FAULT] =
        {"link_fault",
         "A change of link settings. Settings that it does not name keep their values.",
         .keys = link_keys, .knobs = sim_link_table, .some_knob = true},
    [LOAD_ADVERSARY] = {"adversary", "An adversary on links.", .keys = link_keys,
                        .knobs = sim_link_table, .fields = UINT32_C(1) << SIM_LINK_ADVERSARY,
                        .some_knob = true},
    [LOAD_SWARM] = {"swarm",
                    "Random faults of a family (or several), drawn from the seed before the run.",
                    .keys = swarm_keys, .knobs = sim_swarm_table,
                    .one_of = LIST("family", "families")},
    [LOAD_FATE] = {"fate",
                   "What happens to one message: one of drop, delay, duplicate, corrupt, deliver.",
                   .keys = fate_keys,
                   .one_of = LIST("drop", "delay", "duplicate", "corrupt", "deliver")},
    [LOAD_LESSON_STEP] = {"lesson_step", "One step of a lesson.", .keys = lesson_step_keys,
                          .one_of = LIST("predict", "run", "see", "change", "task")},
    [LOAD_SYSTEM] = {"system", "A named variant of the scenario.", .keys = system_keys},
    [LOAD_DISTRIBUTION] = {"distribution", "A distribution, with an optional cap.",
                           .keys = distribution_keys,
                           .one_of = LIST("constant", "uniform", "exponential", "lognormal",
                                          "pareto", "mixture", "quantiles")},
    [LOAD_LOGNORMAL] = {"lognormal", "A lognormal distribution.", .keys = lognormal_keys},
    [LOAD_PARETO] = {"pareto", "A Pareto distribution.", .keys = pareto_keys},
    [LOAD_MIXTURE_PART] = {"mixture_part",
                           "A part of a mixture: a weight, and one kind of distribution.",
                           .keys = mixture_part_keys,
                           .one_of =
                               LIST("constant", "uniform", "exponential", "lognormal", "pareto")},
};
