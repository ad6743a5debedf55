//! Private values stay out of reports, and files with them stay private.

mod cases;
mod credentials;
#[cfg(unix)]
mod file_modes;
mod planted_secrets;
pub(crate) mod private_values;
mod quotations;
