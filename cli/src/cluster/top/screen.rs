//! The live view around a frame, and its keys.

use super::frame::Frame;

const HELP: &[&str] = &[
    "commits/s   log entries committed per second; commands/s: the commands in them",
    "commit p99  time in which 99% of the batches since the last update were committed and \
     applied; write p99: the same for requests",
    "queue       operations waiting for the log writer           search lag  catalog entries that \
     are not in the search index yet",
    "waiting     commands waiting for a batch                    lag         entries that the \
     slowest node has not applied yet",
    "outbox      records on their way to the users' groups",
    "",
    "q quits   ? closes this help   / filters groups by number, kind (events) or leader (n2); \
     Enter keeps the filter, Esc clears it",
];

/// The state of the view.
#[derive(Default)]
pub struct View {
    /// Why the last update failed.
    pub error: Option<String>,
    explains: bool,
    filter: String,
    types: bool,
}

impl View {
    /// Handles a key. Returns whether it closes the view.
    pub fn handle_key(&mut self, key: u8) -> bool {
        const ESCAPE: u8 = 0x1b;
        const BACKSPACE: u8 = 0x7f;
        const INTERRUPT: u8 = 0x03;
        match key {
            INTERRUPT => return true,
            b'\r' | b'\n' if self.types => self.types = false,
            ESCAPE => {
                self.types = false;
                self.explains = false;
                self.filter.clear();
            }
            BACKSPACE if self.types => drop(self.filter.pop()),
            letter if self.types && (letter.is_ascii_alphanumeric()) => {
                self.filter.push(char::from(letter.to_ascii_lowercase()))
            }
            _ if self.types => {}
            b'q' => return true,
            b'?' => self.explains = !self.explains,
            b'/' => {
                self.types = true;
                self.filter = String::new();
            }
            _ => {}
        }
        false
    }

    /// The lines to draw.
    pub fn lines(&self, frame: &Frame) -> Vec<String> {
        let mut lines = frame.lines(&self.filter);
        lines.push(String::new());
        if self.explains {
            lines.extend(HELP.iter().map(|line| (*line).to_owned()));
        }
        if let Some(error) = &self.error {
            lines.push(format!("no node responds: {error}"));
        }
        lines.push(match () {
            () if self.types => format!("/{}_", self.filter),
            () if self.filter.is_empty() => "q quits  ? shows help  / filters groups".to_owned(),
            () => format!("groups: {}   Esc clears the filter", self.filter),
        });
        lines
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn keys_end_explain_and_pick() {
        let mut view = View::default();
        let last = |view: &View| view.lines(&Frame::default()).pop().unwrap_or_default();
        assert!(
            !view.handle_key(b'?')
                && view.lines(&Frame::default()).iter().any(|line| line.starts_with("queue"))
        );
        for key in *b"/n2q" {
            assert!(!view.handle_key(key), "while typing, q is a letter");
        }
        assert_eq!(last(&view), "/n2q_");
        assert!(!view.handle_key(0x7f) && !view.handle_key(b'\r'));
        assert_eq!(last(&view), "groups: n2   Esc clears the filter");
        assert!(!view.handle_key(0x1b) && last(&view).starts_with("q quits"));
        assert!(view.handle_key(b'q'));
    }
}
