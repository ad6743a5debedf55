//! Masks the secrets in the names of a snapshot. Unlike a stand-in, a mask is the same in every run.
//!
//! A file of an earlier release has the names without these masks. So [`without_secrets`] is the last step in making a name, and
//! is applied to each name that is read from a file too. The two sides are then equal exactly if they were before, or if they
//! differ only in a secret.

use super::scan::{MASK, Source};
use super::secrets::{replace, secrets_in};
use super::urls;
use crate::ids::ID_PLACEHOLDER;

/// Takes the place of an id while secrets are searched, so that `password={id}` gets the mask of any other password. As a
/// number, it is no secret by itself, and passes for the port of a URL.
const SOME_ID: &str = "918273645546372819082736";

/// A name without the logins, queries and fragments of its URLs.
pub fn masked_name(name: &str) -> String {
    urls::conceal_urls_in(name, &|_| MASK.to_owned())
}

/// A [`masked_name`] in which a regular expression is masked like a URL, as in the files of release 0.1.4.
pub fn strictly_masked_name(name: &str) -> String {
    urls::conceal_words(name, &|_| MASK.to_owned())
}

/// A name with a mask for each secret. A word that merely looks random becomes an id, as most such words already are.
pub fn without_secrets(name: &str) -> String {
    let text = name.replace(ID_PLACEHOLDER, SOME_ID);
    let mut secrets = secrets_in(&text, Source::Prose);

    // In `GET token:{id}`, the label is the namespace of a key.
    secrets.retain(|secret| &text[secret.value.clone()] != SOME_ID || text[..secret.value.start].ends_with('='));
    let masked = replace(&text, &secrets, |secret| if secret.is_guess { ID_PLACEHOLDER } else { MASK }.to_owned());
    masked.replace(SOME_ID, ID_PLACEHOLDER)
}
