//! Maelstrom's protocol: one JSON object per line, on standard input and output.
//!
//! A service handles one request at a time, in one thread, so it needs no locks. It must not wait:
//! the replies to its own requests arrive in closures.

#![allow(dead_code)] // no single node uses the whole API

use crate::input::{Lines, NoLine};
use serde_json::{Value, json};
use std::cell::RefCell;
use std::collections::BTreeMap;
use std::io::Write;
use std::rc::Rc;
use std::time::{Duration, Instant};

// Error codes from Maelstrom's doc/protocol.md. After a timeout, the request may have taken effect.
// After the others, it has not.
pub const TIMEOUT: i64 = 0;
pub const NOT_SUPPORTED: i64 = 10;
pub const MALFORMED_REQUEST: i64 = 12;
pub const KEY_DOES_NOT_EXIST: i64 = 20;
pub const PRECONDITION_FAILED: i64 = 22;
pub const TXN_CONFLICT: i64 = 30;

/// Period of Service::tick.
const TICK: Duration = Duration::from_millis(100);

/// A protocol error.
#[derive(Clone, Debug)]
pub struct Error {
    pub code: i64,
    pub text: String,
}

impl Error {
    pub fn new(code: i64, text: impl Into<String>) -> Error {
        Error {
            code,
            text: text.into(),
        }
    }
}

/// The fields of a reply. None means no reply, or a later one with Node::answer.
pub type Answer = Result<Option<Value>, Error>;

pub trait Service: Sized + 'static {
    fn handle(&mut self, node: &mut Node<Self>, request: &Request) -> Answer;

    /// Called ten times a second, after init.
    fn tick(&mut self, _node: &mut Node<Self>) {}
}

/// A message from a client or another node.
#[derive(Clone)]
pub struct Request {
    src: String,
    pub kind: String,
    pub body: Value,
}

impl Request {
    /// Returns a field, converted by `read`, for example Value::as_i64.
    pub fn field<'a, T>(
        &'a self,
        name: &str,
        read: impl Fn(&'a Value) -> Option<T>,
    ) -> Result<T, Error> {
        read(&self.body[name]).ok_or_else(|| {
            Error::new(
                MALFORMED_REQUEST,
                format!(
                    "{}: the field {} makes no sense: {}",
                    self.kind, name, self.body[name]
                ),
            )
        })
    }

    /// The reply to an unknown type of request.
    pub fn unknown(&self) -> Answer {
        Err(Error::new(
            NOT_SUPPORTED,
            format!("this node does not support messages of type {}", self.kind),
        ))
    }
}

type Then<S> = Box<dyn FnOnce(&mut S, &mut Node<S>, Result<Value, Error>)>;

/// This node and its connection to others.
pub struct Node<S> {
    pub id: String,
    pub ids: Vec<String>,
    last_id: u64,
    waiting: BTreeMap<u64, (Instant, Error, Then<S>)>, // the deadline, or else the error
}

impl<S: Service> Node<S> {
    /// The other nodes.
    pub fn peers(&self) -> Vec<String> {
        self.ids
            .iter()
            .filter(|id| **id != self.id)
            .cloned()
            .collect()
    }

    /// Sends a message without a reply.
    pub fn send(&self, dest: &str, body: Value) {
        let line = json!({"src": self.id, "dest": dest, "body": body}).to_string() + "\n";
        let mut out = std::io::stdout().lock();
        out.write_all(line.as_bytes())
            .and_then(|_| out.flush())
            .expect("write to standard output");
    }

    /// Sends a request. `then` receives the body of the reply, or an error.
    pub fn rpc(
        &mut self,
        dest: &str,
        mut body: Value,
        within: Duration,
        then: impl FnOnce(&mut S, &mut Node<S>, Result<Value, Error>) + 'static,
    ) {
        self.last_id += 1;
        body["msg_id"] = json!(self.last_id);
        let late = Error::new(TIMEOUT, format!("{dest} did not answer in {within:?}"));
        self.waiting.insert(
            self.last_id,
            (Instant::now() + within, late, Box::new(then)),
        );
        self.send(dest, body);
    }

    /// Sends several requests to their nodes. `then` receives all replies, or the last error.
    pub fn rpc_all(
        &mut self,
        requests: Vec<(String, Value)>,
        within: Duration,
        then: impl FnOnce(&mut S, &mut Node<S>, Result<Vec<Value>, Error>) + 'static,
    ) {
        let gathered = Rc::new(RefCell::new((requests.len(), Ok(Vec::new()), Some(then))));
        for (dest, body) in requests {
            let gathered = gathered.clone();
            self.rpc(&dest, body, within, move |service, node, reply| {
                let mut g = gathered.borrow_mut();
                match (reply, &mut g.1) {
                    (Ok(body), Ok(bodies)) => bodies.push(body),
                    (Err(e), _) => g.1 = Err(e),
                    _ => {}
                }
                g.0 -= 1;
                if g.0 == 0 {
                    let (all, then) = (std::mem::replace(&mut g.1, Ok(Vec::new())), g.2.take());
                    drop(g);
                    then.expect("the last reply comes once")(service, node, all);
                }
            });
        }
    }

    /// Replies to a request later.
    pub fn answer(&self, request: &Request, answer: Answer) {
        let mut body = match answer {
            Ok(None) => return,
            Ok(Some(mut fields)) => {
                fields["type"] = json!(request.kind.clone() + "_ok");
                fields
            }
            Err(e) => json!({"type": "error", "code": e.code, "text": e.text}),
        };
        if let Some(id) = request.body.get("msg_id") {
            body["in_reply_to"] = id.clone();
            self.send(&request.src, body);
        }
    }

    fn take(&mut self, service: &mut S, message: Value) {
        let body = &message["body"];
        if let Some(id) = body.get("in_reply_to") {
            // Ignore late replies.
            if let Some((_, _, then)) = id.as_u64().and_then(|id| self.waiting.remove(&id)) {
                then(service, self, reply(body));
            }
            return;
        }
        let text = |v: &Value| v.as_str().unwrap_or_default().to_string();
        let request = Request {
            src: text(&message["src"]),
            kind: text(&body["type"]),
            body: body.clone(),
        };
        let answer = if request.kind == "init" {
            self.init(&request)
        } else {
            service.handle(self, &request)
        };
        self.answer(&request, answer);
    }

    fn init(&mut self, request: &Request) -> Answer {
        self.id = request.field("node_id", Value::as_str)?.to_string();
        self.ids = request
            .field("node_ids", Value::as_array)?
            .iter()
            .filter_map(Value::as_str)
            .map(String::from)
            .collect();
        Ok(Some(json!({})))
    }

    fn time_out(&mut self, service: &mut S) {
        let now = Instant::now();
        let late: Vec<_> = self.waiting.extract_if(.., |_, w| w.0 <= now).collect();
        for (_, (_, error, then)) in late {
            then(service, self, Err(error));
        }
    }
}

fn reply(body: &Value) -> Result<Value, Error> {
    if body["type"] == "error" {
        return Err(Error::new(
            body["code"].as_i64().unwrap_or(TIMEOUT),
            body["text"].as_str().unwrap_or(""),
        ));
    }
    Ok(body.clone())
}

/// Runs the node until the end of its input, and until no reply is outstanding.
pub fn run<S: Service>(mut service: S) {
    let mut lines = Lines::new();
    let mut node = Node {
        id: String::new(),
        ids: Vec::new(),
        last_id: 0,
        waiting: BTreeMap::new(),
    };
    let mut next_tick = Instant::now() + TICK;
    let mut ended = false;
    while !ended || !node.waiting.is_empty() {
        let due = node
            .waiting
            .values()
            .map(|w| w.0)
            .fold(next_tick, Instant::min);
        match lines.next(due.saturating_duration_since(Instant::now())) {
            Ok(line) => match serde_json::from_str(&line) {
                Ok(message) => node.take(&mut service, message),
                Err(e) => eprintln!("this line is not JSON: {e}: {line}"),
            },
            Err(NoLine::Timeout) => {}
            Err(NoLine::Disconnected) => {
                ended = true;
                std::thread::sleep(due.saturating_duration_since(Instant::now()));
            }
        }
        node.time_out(&mut service);
        if Instant::now() >= next_tick {
            next_tick = Instant::now() + TICK;
            if !node.id.is_empty() && !ended {
                service.tick(&mut node);
            }
        }
    }
}
