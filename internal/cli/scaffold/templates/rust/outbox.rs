//! Items that are sent to all other nodes until they acknowledge them.

use crate::maelstrom::{Node, Service};
use serde_json::{Value, json};
use std::collections::{BTreeMap, BTreeSet};
use std::time::Duration;

/// The items that other nodes have not acknowledged. A request contains all items for a node, and
/// the next one waits for the reply. An item may arrive twice, so the receiver must accept
/// duplicates.
#[derive(Default)]
pub struct Outbox {
    missing: BTreeMap<String, Vec<Value>>,
    asked: BTreeSet<String>, // peers that have not replied yet
}

impl Outbox {
    pub fn add<S: Service>(&mut self, node: &Node<S>, item: &Value) {
        for peer in node.peers() {
            self.missing.entry(peer).or_default().push(item.clone());
        }
    }

    /// Sends all unacknowledged items, in requests of type `kind`. `of` returns the outbox of a
    /// service.
    pub fn flush<S: Service>(
        &mut self,
        node: &mut Node<S>,
        kind: &str,
        of: fn(&mut S) -> &mut Outbox,
    ) {
        for (peer, items) in &self.missing {
            if items.is_empty() || !self.asked.insert(peer.clone()) {
                continue;
            }
            let (to, count) = (peer.clone(), items.len());
            node.rpc(
                peer,
                json!({"type": kind, "items": items}),
                Duration::from_secs(1),
                move |service, _, reply| {
                    let outbox = of(service);
                    outbox.asked.remove(&to);
                    if reply.is_ok() {
                        outbox.missing.entry(to).or_default().drain(..count);
                    } // otherwise, they are sent again with any new items
                },
            );
        }
    }
}
