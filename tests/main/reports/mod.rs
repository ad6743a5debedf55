//! The formats of reports.

mod html_page;
mod json;
mod markdown;
mod validity;
