-- The recording: one file holds one run, or the outcomes of a sweep over many seeds.
--
-- First questions, in the sqlite3 shell:
--     select * from failures;    -- which seeds failed, and what to type to see one
--     select * from timeline;    -- what happened to the cluster, in order
--     select * from latency;     -- how long operations took
--     select * from events where kind = 'drop' and detail = 'request_vote';
--
-- Tables hold integers, for speed and size; the views (in the plural) hold names and are what
-- people and reports should read. How much a file holds is its level: `outcome` fills the
-- tables above the line below, `history` all of them but without the events of messages,
-- timers and disks, `trace` everything.
--
-- Unsigned 64-bit values are stored in SQLite's signed 64-bit integers bit for bit, so that a
-- seed or a digest of 2^63 or more shows as negative in a table; the views print seeds
-- unsigned. Times are virtual nanoseconds since the run began; NULL is "never" or "none".
--
-- A change to a table, or to the columns of a view, is a new version (RECORDING_VERSION in schema.h).

pragma application_id = 0x46414c43;
pragma user_version = 14;

create table recording (
    -- What this file is: a single row.
    purpose text not null,       -- 'run' or 'sweep'
    level text not null,         -- 'outcome', 'history' or 'trace'
    program_version text not null,
    scenario_file text not null, -- As it was given on the command line.
    scenario_text text not null, -- The whole JSON text: a recording can be run again.
    duration_ns integer not null,
    state text not null          -- 'unfinished' until the program has closed the file.
);
create table scenario_set (
    -- What `--set` changed in the scenario, in the order given.
    position integer primary key,
    assignment text not null     -- 'PATH=VALUE'
);
create table plugin (
    -- The shared libraries with node kinds that the run had.
    file text primary key,       -- With its whole path.
    digest text not null         -- Of the file's bytes, 16 hexadecimal digits.
) without rowid;
create table input (
    -- The other files that the run read. Releases before 0.6.0 did not record them.
    file text not null,          -- As the scenario names it.
    digest text not null,        -- SHA-256 of the file's bytes, as sha256sum prints it.
    used text                    -- What a replay needs: a latency table, or only the settings that a
                                 -- configuration file gave. NULL: a file of a process's command.
);
create table sweep (
    -- The seeds that a sweep was asked for, of all its parts (`sweep --shard`) together: a single row.
    first_seed integer not null,
    last_seed integer not null   -- Included.
);
create table cell (
    -- What a lab compares: the settings of each of its cells. A lab has no rows in run and verdict.
    cell integer not null,       -- From 0.
    setting text not null,       -- Its path in the scenario: 'nodes[0].config.pre_vote'.
    value text not null,         -- JSON
    primary key (cell, setting)
) without rowid;
create table cell_measured (
    -- What a lab measured of a seed in a cell, as in the table `measured`.
    cell integer not null,
    seed integer not null,
    vector text not null,
    met integer not null,        -- 1: every expectation was met.
    verdicts text not null,      -- {"linearizable": "holds"}: by name, since cells differ in checks.
    primary key (cell, seed)
);
create table over_seeds (
    -- The scenario's `expect_over_seeds`. A part of a sweep leaves them to `merge`.
    expected text primary key,   -- In words.
    value text,                  -- In words; NULL: not judged yet.
    met integer
) without rowid;
create table gap (
    -- What the run, or all seeds of the sweep, did not test. Releases before 0.9.0 did not record it.
    text text primary key,
    kind text not null,          -- 'nothing_tested' or 'no_effect'
    accepted integer not null    -- 0: the result is inconclusive.
) without rowid;
create table run (
    -- One row for each seed that was run.
    seed integer primary key,
    state text not null,         -- 'unfinished', 'finished', or 'crashed' (its process died).
    hash text,                   -- Of the trace, 16 hexadecimal digits: equal hash, equal run.
    event_count integer,
    simulated_ns integer,
    wall_ns integer,             -- Real time; NULL in a sweep, whose rows depend on nothing real
                                 -- (but the file's bytes do: rows come in as seeds are done).
    met integer,                 -- 1: every expectation was met.
    signal integer               -- That killed its process; NULL: none.
);
create table judged (
    -- The verdicts of a seed in one row, which keeps large sweeps small; see the view `verdicts`.
    seed integer primary key,
    vector text not null         -- A JSON object of packed numbers, which the view `verdict` unpacks.
);
create table finding (
    -- What a check saw, if it says more than its verdict.
    seed integer not null,
    check_id integer not null,   -- name 'check': 65536 * the group + the check's number
    at_ns integer,               -- Of the first violation,
    event integer,               -- and the sequence number of the event that showed it.
    detail text,                 -- What was seen, in words.
    primary key (seed, check_id)
) without rowid;
create table measured (
    -- The measures of a seed in one row, which keeps large sweeps small; see the view `metrics`.
    seed integer primary key,
    vector text not null         -- A JSON array, by name 'metric'; null: unmeasured.
);
create table checkpoint (
    -- The rolling hash after every 4,096th event: says where two runs part.
    event integer primary key,
    hash text not null
);
create table name (
    -- Words for the numbers in the other tables.
    what text not null,          -- 'check', 'verdict', 'metric', 'event', 'drop', 'fate', ...;
                                 -- 'label': the word for a kind of event in the view `timeline`;
                                 -- 'store': the group of nodes that a client (id) asks.
    owner integer not null,      -- 'field' of a tell: 256 * the kind + the tell;
                                 -- 'message', 'fact', 'tell', 'setting', 'command', 'bug': the kind of
                                 -- node; 'value' of a fact: 256 * the kind + the fact; and
                                 -- 'choice' of a setting: 256 * the kind + the setting; else 0.
    id integer not null,
    text text not null,
    primary key (what, owner, id)
) without rowid;

-- ---- From level history on; they belong to the one run of the file ---------------------------

create table node (
    -- Servers, then clients.
    node integer primary key,
    name text not null,
    kind_id integer not null,    -- name 'node kind'; clients are of kind 'client'.
    node_group text not null,    -- Its group, or a client's workload.
    zone text not null,
    region text not null,
    absent integer not null,     -- 1: not there until it joins.
    bugs integer not null        -- Bit set of planted bugs, name 'bug'.
);
create table setting (
    -- What every node was set to at the start; changes are events of kind 'setting'.
    node integer not null,
    setting_id integer not null, -- name 'setting' of the node's kind
    low integer not null,
    high integer not null,       -- Equal to low unless the setting is a range.
    primary key (node, setting_id)
) without rowid;
create table fault (
    -- The schedule of faults: the scenario's, and those drawn for this seed.
    fault integer primary key,   -- From 0, as in events of kind 'fault'.
    kind_id integer not null,    -- name 'fault'
    drawn integer not null,      -- 1: by a swarm rule.
    at_ns integer not null,
    for_ns integer,              -- Undone after that; NULL: stays.
    every_ns integer,            -- Comes again; NULL: once.
    targets text not null,       -- In words: 'n1 n2', 'leader', 'zone a'.
    peers text not null,
    shape text,                  -- Of a partition.
    amount integer not null      -- Nanoseconds, ppb, ppm or an index, as the kind needs.
);
create table operation (
    -- What clients saw, and nodes that ask other groups, in the order of invocation.
    operation integer primary key,
    client integer not null,     -- The client or node that asked.
    session integer not null,    -- Of it, with one operation open at a time: a client has one.
    sequence integer not null,   -- Of the session, rising.
    cause integer,               -- The operation on whose behalf a node asked; NULL: none.
    asked text not null,         -- The group of nodes that was asked.
    function_id integer not null,
    key integer,                 -- Of a register or a list; NULL for a transaction: see part.
    value integer,               -- Written or appended; NULL for a read.
    expected integer,            -- What a compare-and-set replaces; else NULL. 0 is "absent".
    result integer,              -- What a register's read answered, 0 for absent; else NULL.
    outcome_id integer not null,
    due_ns integer not null,     -- Latency counts from here. It may be earlier
    invoke_ns integer not null,  -- than when a client was free and began it.
    return_ns integer,           -- NULL: never ended, or the client gave up.
    server integer,              -- That answered.
    attempts integer not null,
    kind_id integer not null,    -- Of the nodes that were asked: owner of the names of their own
                                 -- operations.
    ended_ns integer,            -- Also if the client gave up; NULL: it was waiting at the end.
    reads integer,               -- 1: it cannot change anything.
    timeout_ns integer,          -- Of the client's attempts; NULL for a node's call, like the next.
    mixed integer,               -- 1: the client chooses between reads and writes at random.
    served integer               -- 1: a server answered, and not that it was unable to do it.
);
create table outage (
    -- Outages: times in which clients of a group waited for writes, or for reads, and none
    -- was answered.
    outage integer primary key,  -- In the order of their ends.
    what text not null,          -- 'writes' or 'reads'
    node_group text not null,
    zone text,                   -- Of only the clients in this zone,
    workload text,               -- or of this workload; both NULL: of all clients of the group.
    from_ns integer not null,
    until_ns integer not null
);
create table produced (
    -- The records of Kafka's producers, which are not in the table `operation`.
    step integer primary key,    -- In the order of the run.
    time_ns integer not null,
    node integer not null,
    what text not null,          -- 'begun'; one of the ends 'acked', 'sent' (acks=0), 'failed' and
                                 -- 'in doubt'; or, when the node or the run ends, 'overdue' and
                                 -- then 'stopped' for the other records that were still open.
    count integer not null,      -- Of records.
    timeout_ns integer,          -- With 'begun': when an answer is late.
    latency_ns integer           -- With an end: of the first record; the others are within 1 us.
);
create table backlog (
    -- The operations of open loops that still waited for a free session at the end.
    workload text not null,
    due_ns integer not null
);
create table stored (
    -- The registers and lists of each node that runs at the end, if its kind exposes them.
    node integer not null,
    key integer not null,
    place integer,               -- In a list, from 1; NULL for a register.
    value integer not null
);
create table lost_write (
    -- The acknowledged writes that were looked up at the end and found lost.
    client integer not null,     -- The client or producer that got the acknowledgement,
    acked_ns integer not null,   -- and when: `return_ns` of the operation.
    count integer not null       -- 1, or the records of a batch.
);
create table part (
    -- What a transaction does, in its order, and what it read; what else answers a list is a part of
    -- itself.
    operation integer not null,
    place integer not null,      -- Within the operation, from 1.
    function_id integer not null,
    key integer not null,
    value integer,               -- Written or appended; NULL for a read.
    result integer,              -- What a register's read answered, 0 for absent; else NULL.
    list text,                   -- What a list's read answered: a JSON array; else NULL.
    primary key (operation, place)
) without rowid;
create table event (
    -- One row for each event, in the order of the run. What `detail`, `a` and `b` hold depends
    -- on the kind: see the view `events` and sim/base/trace.h.
    sequence integer primary key, -- From 1, without gaps at level trace.
    time_ns integer not null,
    kind integer not null,        -- name 'event'
    node integer,                 -- NULL: none, like the next.
    peer integer,                 -- Of kind 'setting': the administrator.
    detail integer not null,
    size_bytes integer not null,
    a integer not null,
    b integer not null
);
-- Only of the kinds that are few: it costs the others nothing.
create index event_rare on event (kind) where kind < 5 or kind > 14;
create table log (
    -- What nodes wrote to their logs.
    event integer not null,       -- The last event before it.
    time_ns integer not null,
    node integer not null,
    line text not null
);

-- ---- Outcomes ------------------------------------------------------------------------------

create view verdict as -- A row for each seed and check. expected_id: -1 'sometimes', NULL none.
select d.seed, cast(j.key as integer) as check_id, j.value & 15 as verdict_id,
    nullif(j.value >> 4 & 15, 0) - 2 as expected_id, j.value >> 8 as exercised,
    f.at_ns, f.event, f.detail
from judged d cross join json_each(d.vector) j
left join finding f on f.seed = d.seed and f.check_id = cast(j.key as integer);

create view runs as -- Runs with their seeds as people write them.
select printf('%u', seed) as seed, state, hash, event_count, simulated_ns, wall_ns, met, signal,
    (select count(*) from verdict v where v.seed = run.seed) as checks
from run;

create view verdicts as -- Verdicts by name, and whether each is what the scenario expects.
select printf('%u', v.seed) as seed, c.text as 'check', n.text as verdict,
    case v.expected_id when -1 then 'sometimes' else x.text end as expected,
    case when v.expected_id is null then n.text not in ('violated', 'stuck', 'unknown')
        when v.expected_id = -1 then n.text in ('holds', 'violated', 'vacuous')
        else v.verdict_id = v.expected_id end as met,
    v.exercised, v.at_ns, v.event, v.detail
from verdict v
cross join name c on c.what = 'check' and c.owner = 0 and c.id = v.check_id
cross join name n on n.what = 'verdict' and n.owner = 0 and n.id = v.verdict_id
left join name x on x.what = 'verdict' and x.owner = 0 and x.id = v.expected_id;

create view metric as -- A row for each seed and measure that has a value.
select seed, j.key as metric_id, j.value from measured, json_each(vector) j where j.type <> 'null';

create view cell_metric as -- The same of a lab.
select cell, seed, j.key as metric_id, j.value from cell_measured, json_each(vector) j
where j.type <> 'null';

create view metrics as -- Measures by name; a name ends in its unit.
select printf('%u', m.seed) as seed, n.text as metric, m.value
from metric m cross join name n on n.what = 'metric' and n.owner = 0 and n.id = m.metric_id;

create view measures as -- Each measure over all seeds, if it is not always 0.
with ranked as (select metric, value, count(*) over (partition by metric) as total,
    row_number() over (partition by metric order by value) as place from metrics)
select metric, total as seeds, min(value) as least,
    max(value) filter (where place = (total * 50 + 99) / 100) as median,
    max(value) filter (where place = (total * 90 + 99) / 100) as p90,
    max(value) filter (where place = (total * 99 + 99) / 100) as p99, max(value) as most
from ranked group by metric having max(value) > 0;

create view cells as -- What a lab measured, with the settings of each cell.
select m.cell, (select group_concat(c.setting || '=' || c.value, ', ') from cell c
    where c.cell = m.cell) as settings, printf('%u', m.seed) as seed, n.text as metric, m.value
from cell_metric m cross join name n on n.what = 'metric' and n.owner = 0 and n.id = m.metric_id;

create view cell_verdicts as -- The verdicts of a lab: a row for each cell, seed and check.
select cell, printf('%u', seed) as seed, j.key as 'check', j.value as verdict
from cell_measured m, json_each(m.verdicts) j;

create view slowest as -- Seeds by the number of their events, largest first.
select seed, event_count, simulated_ns, met from runs where state = 'finished'
order by event_count desc;

create view likelier as -- What makes a failure likelier: a measure above 0, or above its median.
with split as (select metric, case least when 0 then 0 else median end as more_than from measures
        where least < most),
    seen as (select s.metric, s.more_than, m.value > s.more_than as above, r.met = 0 as failed
        from run r cross join metric m on m.seed = r.seed
        cross join name n on n.what = 'metric' and n.owner = 0 and n.id = m.metric_id
        cross join split s on s.metric = n.text),
    counted as (select metric, more_than, sum(above) as seeds_above,
        sum(above and failed) as failures_above, sum(not above) as seeds_else,
        sum(not above and failed) as failures_else from seen group by metric, more_than)
select *, round(1.0 * failures_above * seeds_else / (max(failures_else, 0.5) * seeds_above), 1)
    as times_as_likely
from counted where seeds_above > 0 and seeds_else > 0 and failures_above > 0
order by times_as_likely desc, failures_above desc;

create view failures as -- Seeds that failed, why, and the command that shows one.
with command(text) as (
    select 'fallacy run ''' || replace(scenario_file, '''', '''\''''') || '''' || coalesce((
        select group_concat(' --set ''' || replace(assignment, '''', '''\''''') || '''', '')
        from (select assignment from scenario_set order by position)), '') || coalesce((
        select group_concat(' --plugin ''' || replace(file, '''', '''\''''') || '''', '')
        from plugin), '')
    from recording)
select r.seed, v."check", v.verdict, v.expected, v.at_ns,
    case when r.signal is not null then 'killed by signal ' || r.signal else v.detail end as detail,
    command.text || ' --seed ' || r.seed || ' --level trace --out seed-' || r.seed || '.db' as command
from runs r join command left join verdicts v on v.seed = r.seed and not v.met
where r.state = 'crashed' or r.met = 0 and (v.verdict is not null or (select purpose from recording) = 'sweep'
    or not exists (select 1 from gap where not accepted))
union all -- A violation that a sweep was to show in some seed, and did not.
select null, v."check", 'never violated', v.expected, null,
    'expected to be violated in some seed, and was in none', null
from verdicts v join recording on purpose = 'sweep' and state = 'finished'
where v.expected = 'sometimes'
group by v."check" having sum(v.verdict = 'violated') = 0
union all
select null, 'expect_over_seeds', 'violated', expected, null, expected || ': ' || value, null
from over_seeds where met = 0
union all
select null, kind, 'not tested', null, null, text, null from gap where not accepted;

create view causes as -- Failures by check and verdict, and how many came before any fault.
with failed as (select f.*, iif(f.seed is null, null, printf('%20s', f.seed)) as padded,
        iif(printf('%20s', f.seed) <= ' 9223372036854775807', f.seed + 0, -- The seed as tables hold it.
            (substr(f.seed, 1, length(f.seed) - 1) - 1844674407370955160) * 10
                + (substr(f.seed, -1) - 16)) as stored from failures f),
    grouped as (select f."check", f.verdict, f.expected, count(*) as failures,
    sum((select json_extract(vector, '$[' || n.id || ']') = 0
            or f.at_ns < json_extract(vector, '$[' || t.id || ']') is true
        from measured m join name n on n.what = 'metric' and n.owner = 0 and n.text = 'faults'
        join name t on t.what = 'metric' and t.owner = 0 and t.text = 'first_fault_ns'
        where m.seed = f.stored)) as before_any_fault,
    min(f.padded) as padded, f.stored, f.detail as example
    from failed f group by f."check", f.verdict, f.expected)
select "check", verdict, expected, failures, before_any_fault,
    iif(stored < 0, ltrim(padded), stored) as first_seed, example
from grouped order by failures desc;

-- ---- The history ----------------------------------------------------------------------------

create view operations as -- Operations by name, with their latency; `arguments` of a kind's own.
select o.operation, c.name as client, o.sequence, o.cause, o.asked, f.text as function, o.key, o.value, o.expected,
    o.result, (select group_concat(p.text, ', ') from parts p where p.operation = o.operation)
    as parts, n.text as outcome, o.due_ns, o.invoke_ns,
    o.return_ns, o.return_ns - o.due_ns as latency_ns,
    s.name as server, o.attempts, (select group_concat(a.text || ' ' ||
        case a.id % 4 when 0 then o.key when 1 then o.value else o.expected end, ', ')
        from name a where a.what = 'argument' and a.owner = o.kind_id and a.id / 4 = o.function_id)
    as arguments
from operation o join node c on c.node = o.client
join name f on f.what = 'function' and f.id = o.function_id
    and f.owner = iif(o.function_id < 64, 0, o.kind_id)
join name n on n.what = 'outcome' and n.owner = 0 and n.id = o.outcome_id
left join node s on s.node = o.server;

create view parts as -- Parts of list reads and transactions by name, and in words.
select p.operation, p.place, f.text as function, p.key, p.value, p.result, p.list,
    f.text || ' ' || p.key || coalesce(' ' || p.value, ' = ' || p.result, ' = ' || p.list, '')
        as text
from part p join operation o on o.operation = p.operation
join name f on f.what = 'function' and f.id = p.function_id
    and f.owner = iif(p.function_id < 64, 0, o.kind_id)
order by p.operation, p.place;

create view latency as -- Quantiles of the operations of clients that ended ok, by function.
with ranked as (
    select function, latency_ns, count(*) over (partition by function) as total,
        row_number() over (partition by function order by latency_ns) as place
    from operations where outcome = 'ok' and cause is null)
select function, total as operations, min(latency_ns) as min_ns,
    max(latency_ns) filter (where place = (total * 50 + 99) / 100) as p50_ns,
    max(latency_ns) filter (where place = (total * 90 + 99) / 100) as p90_ns,
    max(latency_ns) filter (where place = (total * 99 + 99) / 100) as p99_ns,
    max(latency_ns) as max_ns
from ranked group by function;

create view seconds as -- Throughput and latency, second by second and workload by workload.
with recursive time(second) as (select 0 union all select second + 1 from time
        where second < (select simulated_ns / 1000000000 from run)),
    workload(name) as (select distinct n.node_group from node n join name k on k.what = 'node kind'
        and k.owner = 0 and k.id = n.kind_id and k.text = 'client'),
    done as materialized (select o.return_ns / 1000000000 as second, c.node_group as workload,
        n.text as outcome, o.return_ns - o.due_ns as latency_ns from operation o
        join node c on c.node = o.client join name n on n.what = 'outcome' and n.owner = 0
            and n.id = o.outcome_id where o.return_ns is not null),
    ranked as (select second, workload, latency_ns,
        count(*) over (partition by workload, second) as total,
        row_number() over (partition by workload, second order by latency_ns) as place
        from done where outcome = 'ok'),
    latency as materialized (select second, workload, total,
        max(latency_ns) filter (where place = (total * 50 + 99) / 100) as p50_ns,
        max(latency_ns) filter (where place = (total * 99 + 99) / 100) as p99_ns,
        max(latency_ns) as max_ns from ranked group by second, workload)
select t.second, w.name as workload, coalesce(l.total, 0) as answered, (select count(*) from done d
        where d.second = t.second and d.workload = w.name and d.outcome = 'fail') as failed,
    l.p50_ns, l.p99_ns, l.max_ns
from time t join workload w left join latency l on l.second = t.second and l.workload = w.name
order by t.second, w.name;

create view places as -- The place of each node in its group: its bit in the fact "voters".
select node, name, node_group, kind_id,
    row_number() over (partition by node_group, kind_id order by node) - 1 as place from node;

create view facts as -- What nodes published, with the value before; NULL for a node that starts.
select e.sequence, e.time_ns, n.name as node, f.text as fact,
    case when f.text = 'voters' then coalesce((select group_concat(p.name, ' ') from places p
        where p.node_group = n.node_group and p.kind_id = n.kind_id and e.a >> p.place & 1),
        'as at first') else coalesce(v.text, cast(e.a as text)) end as value,
    case when e.b = 0 and exists (select 1 from event x where x.kind = 0 and x.node = e.node
            and x.time_ns = e.time_ns and (x.kind < 5 or x.kind > 14)) then null
        when f.text = 'voters' then coalesce((select group_concat(p.name, ' ') from places p
        where p.node_group = n.node_group and p.kind_id = n.kind_id and e.b >> p.place & 1),
        'as at first') else coalesce(w.text, cast(e.b as text)) end as before
from event e join node n on n.node = e.node
left join name f on f.what = 'fact' and f.owner = n.kind_id and f.id = e.detail
left join name v on v.what = 'value' and v.owner = 256 * n.kind_id + e.detail and v.id = e.a
left join name w on w.what = 'value' and w.owner = 256 * n.kind_id + e.detail and w.id = e.b
where e.kind = 15;

create view tells as -- What nodes told their checks, in words: "order 7, amount 20".
select e.sequence, e.time_ns, n.name as node, t.text as tell, (select group_concat(f.text || ' ' ||
        case f.id % 2 when 0 then x.a else x.b end, ', ') from name f join event x
        on x.sequence = e.sequence + f.id / 2
        where f.what = 'field' and f.owner = 256 * n.kind_id + e.detail) as fields
from event e join node n on n.node = e.node
left join name t on t.what = 'tell' and t.owner = n.kind_id and t.id = e.detail
where e.kind = 20 and e.size_bytes = 0;

create view leadership as -- Who led from when until when, and in which term; NULL: to the end.
select n.name as node, e.time_ns as from_ns,
    (select min(x.time_ns) from event x where x.kind in (1, 4, 15) and x.node = e.node
        and x.sequence > e.sequence and (x.kind <> 15 or x.detail = e.detail)) as until_ns,
    (select x.a from event x join name t on t.what = 'fact' and t.owner = n.kind_id
            and t.id = x.detail and t.text = 'term'
        where x.kind = 15 and x.node = e.node and x.time_ns <= e.time_ns
        order by x.sequence desc limit 1) as term
from event e join node n on n.node = e.node
join name f on f.what = 'fact' and f.owner = n.kind_id and f.id = e.detail and f.text = 'role'
join name v on v.what = 'value' and v.owner = 256 * n.kind_id + e.detail and v.id = e.a
    and v.text = 'leader'
where e.kind = 15;

create view faults as -- Faults that took hold: on whom, from when until when.
select e.sequence, f.fault, k.text as kind, n.name as node, p.name as peer, e.time_ns as from_ns,
    (select min(x.time_ns) from event x where x.kind = 16 and x.b = 0 and x.a = e.a
        and x.node = e.node and x.sequence > e.sequence) as until_ns,
    f.targets, f.peers, f.shape, f.amount, f.drawn
from event e left join fault f on f.fault = e.a
left join name k on k.what = 'fault' and k.owner = 0 and k.id = e.detail
left join node n on n.node = e.node left join node p on p.node = e.peer
where e.kind = 16 and e.b = 1;

create view settings as -- What every node was set to at the start.
select n.name as node, t.text as setting, s.low, s.high, c.text as choice
from setting s join node n on n.node = s.node
join name t on t.what = 'setting' and t.owner = n.kind_id and t.id = s.setting_id
left join name c on c.what = 'choice' and c.owner = 256 * n.kind_id + s.setting_id
    and c.id = s.low;

-- ---- The trace ------------------------------------------------------------------------------

create view events as -- Every event with names for its numbers.
select e.sequence, e.time_ns, k.text as kind, n.name as node,
    case e.kind when 18 then a.text else p.name end as peer,
    case when e.kind in (5, 6, 7) then (select m.text from name m where m.what = 'message'
            and m.owner = case e.kind when 5 then n.kind_id else p.kind_id end and m.id = e.detail)
        when e.kind = 15 then (select m.text from name m
            where m.what = 'fact' and m.owner = n.kind_id and m.id = e.detail)
        when e.kind = 20 then (select m.text from name m
            where m.what = 'tell' and m.owner = n.kind_id and m.id = e.detail)
        when e.kind = 18 then (select m.text from name m
            where m.what = 'setting' and m.owner = n.kind_id and m.id = e.detail)
        when e.kind = 19 then (select m.text from name m
            where m.what = 'check' and m.owner = 0 and m.id = 65536 * e.b + e.detail)
        when e.kind in (11, 12, 13, 14, 16) then (select m.text from name m
            where m.owner = iif(e.kind in (12, 13) and e.detail >= 64, (
                select y.kind_id from event x join node y on y.node = x.peer -- Who is asked first.
                where x.sequence = e.sequence + (e.kind = 12)), 0) and m.id = e.detail and m.what = case e.kind when 11 then 'status'
                when 14 then 'outcome' when 16 then 'fault' else 'function' end)
        when e.kind in (8, 9) then cast(e.detail as text) end as detail,
    case when e.kind in (5, 6, 7, 9) then e.size_bytes end as size_bytes,
    case when e.kind in (5, 6, 7) then e.a >> 8 end as ordinal,
    case when e.kind in (5, 6, 7) then (select group_concat(m.text, ' ') from name m
        where m.what = 'fate' and m.owner = 0 and m.id & e.a & 255) end as fate,
    case e.kind when 7 then (select m.text from name m
        where m.what = 'drop' and m.owner = 0 and m.id = e.b) end as drop_reason,
    e.a, e.b
from event e
left join name k on k.what = 'event' and k.owner = 0 and k.id = e.kind
left join node n on n.node = e.node left join node p on p.node = e.peer
left join name a on e.kind = 18 and a.what = 'administrator' and a.owner = 0 and a.id = e.peer;

create view messages as -- Every message sent, with its fate; a duplicated one has two rows.
with arrival as materialized (
    select sequence, time_ns, kind, node, peer, a >> 8 as ordinal, a, b from event
    where kind in (6, 7))
select s.sequence, s.time_ns as sent_ns, f.name as sender, t.name as receiver, m.text as message,
    s.size_bytes, s.a >> 8 as ordinal,
    case when r.kind = 6 then 'delivered' when r.kind = 7 then 'dropped'
        when s.a & 1 then 'lost' else 'in flight' end as fate,
    (select d.text from name d where r.kind = 7 and d.what = 'drop' and d.owner = 0
        and d.id = r.b) as drop_reason,
    (select group_concat(x.text, ' ') from name x where x.what = 'fate' and x.owner = 0
        and x.id & coalesce(r.a, s.a) & 255) as flags,
    r.sequence as arrival, r.time_ns as arrived_ns, r.time_ns - s.time_ns as delay_ns
from event s join node f on f.node = s.node join node t on t.node = s.peer
left join name m on m.what = 'message' and m.owner = f.kind_id and m.id = s.detail
left join arrival r on r.peer = s.node and r.node = s.peer and r.ordinal = s.a >> 8
where s.kind = 5;

create view timeline as -- What happened to the cluster: hosts, facts, faults, settings, clocks.
select e.sequence, e.time_ns, n.name as node,
    case e.kind when 15 then f.fact || ' ' || f.value || coalesce(' (was ' || f.before || ')', '')
        when 16 then w.text || ' ' || coalesce(k.text, e.detail) || case e.b when 1 then ' begins'
            else ' ends' end || coalesce(', towards ' || p.name, '')
        when 17 then w.text || printf(' %+.3f ms, drift %+d ppb', e.a / 1e6, e.b)
        when 18 then w.text || ' ' || coalesce(t.text, e.detail) || ' = '
            || coalesce(h.text, e.a || case when e.b <> e.a then '..' || e.b else '' end)
            || coalesce(' by ' || a.text, '')
        when 19 then w.text || ' ' || coalesce(c.text, e.detail)
        when 20 then d.tell || coalesce(' ' || d.fields, '') else w.text end as what
from event e left join node n on n.node = e.node left join node p on p.node = e.peer
left join name w on w.what = 'label' and w.owner = 0 and w.id = e.kind
left join facts f on e.kind = 15 and f.sequence = e.sequence
left join tells d on e.kind = 20 and d.sequence = e.sequence
left join name k on k.what = 'fault' and k.owner = 0 and k.id = e.detail
left join name t on t.what = 'setting' and t.owner = n.kind_id and t.id = e.detail
left join name h on h.what = 'choice' and h.owner = 256 * n.kind_id + e.detail and h.id = e.a
left join name a on a.what = 'administrator' and a.owner = 0 and a.id = e.peer
left join name c on c.what = 'check' and c.owner = 0 and c.id = 65536 * e.b + e.detail
where (e.kind < 5 or e.kind > 14) and (e.kind <> 20 or e.size_bytes = 0)
union all
select l.event, l.time_ns, n.name, 'log: ' || l.line from log l join node n on n.node = l.node
order by 1;
