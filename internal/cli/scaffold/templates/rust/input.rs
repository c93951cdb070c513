//! The lines of standard input, with a limit on how long to wait for the next one.

pub use std::sync::mpsc::RecvTimeoutError as NoLine;

pub use platform::Lines;

#[cfg(not(target_os = "wasi"))]
mod platform {
    use super::NoLine;
    use std::io::BufRead;
    use std::sync::mpsc::{self, Receiver};
    use std::time::Duration;

    /// A separate thread reads the input, so that the node can wait with a timeout.
    pub struct Lines(Receiver<String>);

    impl Lines {
        pub fn new() -> Lines {
            let (lines, read) = mpsc::channel();
            std::thread::spawn(move || {
                for line in std::io::stdin().lock().lines() {
                    lines
                        .send(line.expect("read standard input"))
                        .expect("the node runs");
                }
            });
            Lines(read)
        }

        pub fn next(&mut self, within: Duration) -> Result<String, NoLine> {
            self.0.recv_timeout(within)
        }
    }
}

/// WebAssembly has no threads, but its system interface can wait for input with a timeout.
#[cfg(target_os = "wasi")]
mod platform {
    use super::NoLine;
    use std::fs::File;
    use std::io::Read;
    use std::os::fd::FromRawFd;
    use std::time::Duration;

    pub struct Lines {
        input: File,
        read: Vec<u8>, // input that was read but not yet returned
    }

    impl Lines {
        pub fn new() -> Lines {
            let input = unsafe { File::from_raw_fd(0) };
            Lines {
                input,
                read: Vec::new(),
            }
        }

        pub fn next(&mut self, within: Duration) -> Result<String, NoLine> {
            loop {
                if let Some(end) = self.read.iter().position(|b| *b == b'\n') {
                    let line = self.read.drain(..=end).collect();
                    return Ok(String::from_utf8(line).expect("the input is UTF-8"));
                }
                if !has_input(within) {
                    return Err(NoLine::Timeout);
                }
                let mut chunk = [0; 4096];
                match self.input.read(&mut chunk).expect("read standard input") {
                    0 => return Err(NoLine::Disconnected),
                    n => self.read.extend(&chunk[..n]),
                }
            }
        }
    }

    fn has_input(within: Duration) -> bool {
        let clock = wasi::SubscriptionClock {
            id: wasi::CLOCKID_MONOTONIC,
            timeout: within.as_nanos() as u64,
            precision: 0,
            flags: 0,
        };
        let input = wasi::SubscriptionFdReadwrite { file_descriptor: 0 };
        let subscribe = |tag: wasi::Eventtype, u| wasi::Subscription {
            userdata: 0,
            u: wasi::SubscriptionU { tag: tag.raw(), u },
        };
        let awaited = [
            subscribe(wasi::EVENTTYPE_CLOCK, wasi::SubscriptionUU { clock }),
            subscribe(
                wasi::EVENTTYPE_FD_READ,
                wasi::SubscriptionUU { fd_read: input },
            ),
        ];
        let mut events: [wasi::Event; 2] = unsafe { std::mem::zeroed() };
        let count = unsafe { wasi::poll_oneoff(awaited.as_ptr(), events.as_mut_ptr(), 2) };
        events[..count.expect("wait for input")]
            .iter()
            .any(|e| e.type_ == wasi::EVENTTYPE_FD_READ)
    }
}
