//! The file that names the current event of each show, in the order of the programme. A line is
//! empty while its event is being created.

use std::fs;
use std::io::ErrorKind;
use std::path::Path;

use anyhow::Context;

use super::DemoEvent;

const FILE: &str = "demo-events";

/// The list is empty before the first start.
pub fn read(data: &Path) -> anyhow::Result<Vec<Option<DemoEvent>>> {
    let file = data.join(FILE);
    let text = match fs::read_to_string(&file) {
        Err(error) if error.kind() == ErrorKind::NotFound => String::new(),
        read => read.with_context(|| format!("cannot read {}", file.display()))?,
    };
    Ok(text.lines().map(read_line).collect())
}

fn read_line(line: &str) -> Option<DemoEvent> {
    let mut fields = line.splitn(3, '\t');
    let id = fields.next()?.to_owned();
    let seats = fields.next()?.parse().ok()?;
    Some(DemoEvent { id, seats, percent_to_sell: 0, name: fields.next()?.to_owned() })
}

/// Replaces the list atomically.
pub fn write(data: &Path, events: &[Option<DemoEvent>]) -> anyhow::Result<()> {
    let line = |event: &Option<DemoEvent>| match event {
        Some(event) => format!("{}\t{}\t{}\n", event.id, event.seats, event.name),
        None => "\n".to_owned(),
    };
    let file = data.join(FILE);
    let next = file.with_extension("new");
    fs::write(&next, events.iter().map(line).collect::<String>())
        .and_then(|()| fs::rename(&next, &file))
        .with_context(|| format!("cannot write {}", file.display()))
}
