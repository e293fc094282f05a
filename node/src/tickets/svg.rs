//! A ticket's code as an SVG for screens: only the symbol, with a title for screen readers.

use std::fmt::Write as _;

use askama::filters::{Html, escape};

use super::Printed;
use super::qr::Run;
use crate::texts::args;

/// Width of the quiet zone in modules, as the standard requires.
pub const QUIET: usize = 4;

/// The SVG; `None` if it cannot be formatted.
pub fn draw(printed: &Printed<'_>) -> Option<String> {
    let symbol = printed.symbol;
    let side = symbol.width + 2 * QUIET;
    let title = printed.texts.format(
        "ticket-code-title",
        &args!(name = &printed.event.name, start = printed.starts(), place = printed.place()),
    );

    // XML does not allow control characters, even if they are escaped.
    let Ok(title) = escape(
        title.replace(
            |letter: char| letter.is_control() || matches!(letter, '\u{fffe}' | '\u{ffff}'),
            " ",
        ),
        Html,
    );
    let mut path = String::with_capacity(symbol.width * symbol.width * 4);
    for Run { x, y, length } in symbol.runs() {
        write!(path, "M{} {}h{length}v1h-{length}z", x + QUIET, y + QUIET).ok()?;
    }
    Some(format!(
        "<svg xmlns=\"http://www.w3.org/2000/svg\" viewBox=\"0 0 {side} {side}\" role=\"img\" \
         aria-labelledby=\"t\" shape-rendering=\"crispEdges\"><title id=\"t\">{title}</title><path \
         fill=\"#fff\" d=\"M0 0h{side}v{side}H0z\"/><path fill=\"#000\" d=\"{path}\"/></svg>\n"
    ))
}
