//! The formats of reports.

mod html_page;
mod markdown;
mod validity;
