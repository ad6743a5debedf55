//! Bar charts with axes. Labels are markup beside the drawing, so that they keep their size at any width.

use crate::markup::escape;

/// The bars of one quantity.
pub(crate) struct Series<'a> {
    pub name: &'a str,
    pub values: &'a [Option<f64>],
    /// The end of the vertical axis, and its label.
    pub top: (f64, &'a str),
    /// The class of the bars.
    pub class: &'a str,
}

/// Series above each other, on one horizontal axis whose `ticks` are evenly spaced from its start to its end. `mark` is a
/// bar before which a line is drawn.
pub(crate) fn chart(title: &str, all: &[Series<'_>], ticks: &[String], mark: Option<usize>) -> String {
    chart_below("", title, all, ticks, mark)
}

/// The same below other rows on that axis. Each is a label and a drawing, as markup.
pub(super) fn chart_below(
    rows: &str,
    title: &str,
    all: &[Series<'_>],
    ticks: &[String],
    mark: Option<usize>,
) -> String {
    let mut out = format!("<div class=\"chart\" role=\"img\" aria-label=\"{}\">{rows}", escape(title));
    for Series { name, values, top: (top, label), class } in all {
        let bar = |(x, value): (usize, &Option<f64>)| {
            let height = value.filter(|value| *value > 0.0)? / top * 100.0;
            Some(format!("<rect x=\"{x}\" y=\"{:.1}\" width=\".9\" height=\"{height:.1}\"/>", 100.0 - height))
        };
        let bars: String = values.iter().enumerate().filter_map(bar).collect();
        let line = mark.map_or_else(String::new, |x| format!("<path d=\"M{x} 0V100\"/>"));
        put!(
            out,
            "<b>{}</b><p class=\"y\"><span>{}</span><span>0</span></p>\
             <svg class=\"{class}\" viewBox=\"0 0 {} 100\" preserveAspectRatio=\"none\">{bars}{line}</svg>",
            escape(name),
            escape(label),
            values.len().max(1)
        );
    }
    let ticks: String = ticks.iter().map(|label| format!("<span><i>{}</i></span>", escape(label))).collect();
    out + "<p class=\"x\">" + &ticks + "</p></div>\n"
}
