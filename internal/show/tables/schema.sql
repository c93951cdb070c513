-- One row for each message from a client, apart from init, topology and the
-- check for progress. A poll of kafka and its commit are two requests.
create table requests (
  id text,        -- such as c7/4; joins messages.id, records.id and cause
  t real, ended real, ms real,  -- as the client saw them
  client text, node text, type text,
  outcome text,   -- ok, failed (had no effect), unknown (may have had one)
  error text,     -- such as net-timeout or precondition-failed
  code int,       -- the code of an error reply
  late int,       -- 1 if the reply was sent after the client had given up
  final int,      -- 1 in the final phase, which reports leave out
  op int,         -- the index of its operation in history.jsonl
  key numeric, value numeric, offset int,  -- from the body or the reply
  body text, reply text,  -- reply is null unless it came in time
  shortened int   -- 1 if a list in the reply has only its new elements
);

-- One row for each message on the network, for nodes in any language.
create table messages (
  id text,
  t real, received real,  -- received is null if no copy arrived
  lost text,      -- partition, loss, killed or exited; null if not lost
  fault int,      -- the id of the fault that lost it
  late int,       -- 1 for a reply that its client no longer waited for
  src text, dest text,
  between_nodes int,  -- 0 if a client sent or received it
  after_test int, -- 1 in the check for progress, which reports leave out
  type text, bytes int, body text,
  shortened int   -- 1 if body is only a part of the message
);

-- One row for each record of a trace, and each log line in JSON that has a
-- level, a time and a message. Without a trace, the records are those of
-- stdin and stdout, with inferred causes.
create table records (
  t real, node text, actor text,
  event text,     -- receive, send, state, ..., or a log line's message
  type text,      -- the type of the message, or decision
  id text,        -- the message; it has a row at each actor that it passes
  cause text,     -- the message whose handler did this
  sender text,    -- the actor, node or client that sent the message
  dest text,      -- at stdout, its destination
  message text,   -- at stdin and stdout, its id in the table messages
  waited_ms real, took_ms real, depth int,
  paused_ms real, -- the simulator's pauses, which those two leave out
  about text, peer text, value numeric, number real,  -- facts
  key numeric, offset int, first int, last int,
  old numeric, new numeric,  -- decisions
  level text collate nocase,  -- null unless this is a log line
  text text,      -- the description, or a log line's error
  body text,      -- the body of the message, or the whole log line
  shortened int,  -- 1 if --trace-body has cut the body
  origin text,    -- the input of the node with which its chain of causes
                  -- began, such as c7/4; null if a timer began it
  reply_to text,  -- at stdout, the id of the client's request
  -- The rest is null unless the message is the result of a call to a peer or
  -- a store, or the timeout of a request to an actor, which has no callee.
  call text, callee text,  -- such as write and seq-kv
  timed_out int,  -- 1 if no reply came in time
  error text      -- net-timeout, or an error reply's name, as in requests
);

-- One row for each line of a node's log that is not a record of a trace.
create table logs (
  t real,         -- null if it is neither known nor inferred
  node text,
  line int,       -- its number in node-logs/NODE.log
  level text collate nocase,  -- null unless the line states one
  text text       -- the whole line
);

-- One row for each fault and each node that it hit or cut off. A partition
-- that cuts no link has no row.
create table faults (
  id int,         -- the same in all rows of one fault
  kind text,      -- partition, kill, pause, loss, ...
  node text,      -- null for a fault that affects all messages
  began real,
  ended real,     -- the heal, resume or restart; null if there was none
  ready real,     -- the same, but after a kill when the node answered init
  nodes text,     -- all nodes of the fault, such as n1,n2
  text text
);

-- One row for each time that an actor handled a message. For an actor of
-- actor.Own, type is the method.
create view handled as
  select t, node, actor, type, id, cause, sender, waited_ms, took_ms, depth,
    origin, call, callee, timed_out, error, body, shortened
  from records where took_ms is not null and actor != 'stdin';

-- One row for each fact or decision. src has sent its origin.
create view facts as
  select t, node, actor, about, peer, value, key, offset, first, last, old,
    new, cause, (select src from messages m where m.id = origin) as src,
    number, origin
  from records where about is not null;
