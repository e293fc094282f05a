//! The real seating plans in `demo/`, embedded in the binary. Sources and licences:
//! `demo/README.md`.

/// A stadium in the pretix layout. Its 738 seats are in blocks that repeat the same row labels.
pub const PRETIX_STADIUM: &[u8] = include_bytes!("../../demo/seating/seatmap-canvas-stadium.json");
/// A seats.io chart with 32 seats and two general-admission areas.
pub const SEATSIO_CHART: &[u8] = include_bytes!("../../demo/seating/seatsio-sampleChart.json");
/// A seats.io chart whose sections have the categories.
pub const SEATSIO_SECTIONS: &[u8] =
    include_bytes!("../../demo/seating/seatsio-sampleChartWithSections.json");
/// A seats.io chart of a race track: 8,897 seats.
pub const SEATSIO_ZONES: &[u8] =
    include_bytes!("../../demo/seating/seatsio-sampleChartWithZones.json");
/// A seats.io chart that must be refused.
pub const SEATSIO_ERRORS: &[u8] =
    include_bytes!("../../demo/seating/seatsio-sampleChartWithErrors.json");
