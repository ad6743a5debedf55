//! The command line and the library as a whole: what all subcommands share.

mod advice;
mod durations;
mod first_steps;
mod library;
mod out_folders;
mod output_files;
mod sessions;
