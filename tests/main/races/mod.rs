//! `causet races`: on written schedules, on a model of a database, and on recordings of real applications.

mod cases;
mod command;
mod model;
mod recordings;
mod schedules;
mod schemas;
mod statements;

use crate::kit::races::{Span, search, store};
