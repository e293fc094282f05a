//! Lists of subscribers, as theatres keep them.
