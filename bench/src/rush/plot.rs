//! Line charts as SVG, for reports that need nothing else to be read.

use std::fmt::Write;

use askama::filters::{Html, escape};

use super::screen::clock;
use super::timeline::Mark;

const WIDTH: f64 = 900.0;
const HEIGHT: f64 = 260.0;
/// The area of the lines: left, right, top, bottom.
const LEFT: f64 = 70.0;
const RIGHT: f64 = WIDTH - 10.0;
const TOP: f64 = 10.0;
const BOTTOM: f64 = HEIGHT - 25.0;
/// Distinguishable for colour-blind readers, on light and dark backgrounds.
const COLORS: [&str; 5] = ["#3987e5", "#d95926", "#199e70", "#c98500", "#9085e9"];
/// The number of intervals on each axis.
const STEPS: u32 = 4;

/// A line of a chart.
pub struct Line {
    pub name: &'static str,
    /// Seconds since the start, and the value.
    pub points: Vec<(f64, f64)>,
}

/// A chart over the time of the sale.
pub struct Plot<'a> {
    pub title: &'static str,
    pub lines: Vec<Line>,
    /// Drawn as vertical lines.
    pub marks: &'a [Mark],
}

impl Plot<'_> {
    /// The chart with its title and legend, as HTML.
    pub fn html(&self) -> String {
        let points = || self.lines.iter().flat_map(|line| &line.points);
        let end = points()
            .map(|point| point.0)
            .chain(self.marks.iter().map(|mark| mark.at))
            .fold(1.0, f64::max);
        let top = rounded_up(points().map(|point| point.1).fold(0.0, f64::max));
        let x = |at: f64| LEFT + (RIGHT - LEFT) * at / end;
        let y = |value: f64| BOTTOM - (BOTTOM - TOP) * value / top;

        let mut html = format!("<figure>\n<figcaption>{}", self.title);
        for (line, color) in self.lines.iter().zip(COLORS) {
            let _ =
                write!(html, " <span style=\"color:{color}\">&#9632;</span>&nbsp;{}", line.name);
        }
        let _ = write!(
            html,
            "</figcaption>\n<svg viewBox=\"0 0 {WIDTH} {HEIGHT}\" role=\"img\" \
             aria-label=\"{}\">\n",
            self.title
        );
        for step in 0..=STEPS {
            let share = f64::from(step) / f64::from(STEPS);
            let value = top * share;
            let at = end * share;
            let height = y(value);
            let place = x(at);
            let _ = writeln!(html, "<path class=\"grid\" d=\"M{LEFT} {height:.1}H{RIGHT}\"/>");
            let _ = writeln!(
                html,
                "<text x=\"{:.1}\" y=\"{:.1}\" text-anchor=\"end\">{}</text>",
                LEFT - 6.0,
                height + 4.0,
                short(value)
            );
            let _ = writeln!(
                html,
                "<text x=\"{place:.1}\" y=\"{:.1}\" text-anchor=\"middle\">{}</text>",
                HEIGHT - 6.0,
                clock(at)
            );
        }
        for mark in self.marks {
            let place = x(mark.at);
            let text = escaped(&mark.text);
            let _ = writeln!(
                html,
                "<path class=\"mark\" d=\"M{place:.1} {TOP}V{BOTTOM}\"><title>{} \
                 {text}</title></path>",
                clock(mark.at)
            );
        }
        for (line, color) in self.lines.iter().zip(COLORS) {
            let points: Vec<String> = line
                .points
                .iter()
                .map(|&(at, value)| format!("{:.1},{:.1}", x(at), y(value)))
                .collect();
            let _ =
                writeln!(html, "<polyline stroke=\"{color}\" points=\"{}\"/>", points.join(" "));
        }
        html.push_str("</svg>\n</figure>\n");
        html
    }
}

/// The next number that is 1, 2 or 5 times a power of ten.
fn rounded_up(value: f64) -> f64 {
    let power = 10_f64.powf(value.max(1.0).log10().floor());
    [1.0, 2.0, 5.0, 10.0]
        .map(|step| step * power)
        .into_iter()
        .find(|step| *step >= value)
        .unwrap_or(value)
}

/// A number on an axis.
fn short(value: f64) -> String {
    if value >= 10.0 || value.fract() == 0.0 {
        grouped(value as u64)
    } else {
        format!("{value:.2}")
    }
}

/// A number with separators between thousands.
pub fn grouped(number: u64) -> String {
    let digits = number.to_string();
    let mut text = String::with_capacity(digits.len() + digits.len() / 3);
    for (place, digit) in digits.chars().enumerate() {
        if place > 0 && (digits.len() - place).is_multiple_of(3) {
            text.push(',');
        }
        text.push(digit);
    }
    text
}

/// A text for HTML.
pub fn escaped(text: &str) -> String {
    let Ok(safe) = escape(text, Html);
    safe.to_string()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn numbers_are_easy_to_read() {
        assert_eq!([0, 999, 1_000, 12_345_678].map(grouped), ["0", "999", "1,000", "12,345,678"]);
        assert_eq!(
            [0.0, 1.0, 3.0, 61_200.0, 100.0].map(rounded_up),
            [1.0, 1.0, 5.0, 100_000.0, 100.0]
        );
        assert_eq!([0.25, 0.0, 50_000.0].map(short), ["0.25", "0", "50,000"]);
    }

    #[test]
    fn lines_fill_the_chart() {
        let marks = [Mark { at: 5.0, text: "killed".into() }];
        let plot = Plot {
            title: "joins",
            lines: vec![Line { name: "per second", points: vec![(0.0, 0.0), (10.0, 100.0)] }],
            marks: &marks,
        };
        let html = plot.html();
        assert!(html.contains("points=\"70.0,235.0 890.0,10.0\""), "{html}");
        assert!(
            html.contains("<title>00:05 killed</title>")
                && html.contains(">100</text>")
                && html.contains(">00:10</text>"),
            "{html}"
        );
    }
}
