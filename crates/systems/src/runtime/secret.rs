//! The shared secret of a cluster, and unpredictable numbers.

use ring::hmac;
use ring::rand::{SecureRandom, SystemRandom};

/// Unpredictable bytes.
pub(super) fn random_bytes<const N: usize>() -> [u8; N] {
    let mut bytes = [0; N];
    SystemRandom::new().fill(&mut bytes).expect("the operating system has random numbers");
    bytes
}

pub(super) fn random_number() -> u64 {
    u64::from_le_bytes(random_bytes())
}

/// Proves the knowledge of a secret without telling it. A cluster without a secret has the empty one.
#[derive(Clone)]
pub(super) struct Secret(hmac::Key);

impl Secret {
    pub(super) fn new(secret: Option<&[u8]>) -> Self {
        Self(hmac::Key::new(hmac::HMAC_SHA256, secret.unwrap_or_default()))
    }

    pub(super) fn sign(&self, message: &[u8]) -> Vec<u8> {
        hmac::sign(&self.0, message).as_ref().to_vec()
    }

    /// Compares in constant time.
    pub(super) fn has_signed(&self, message: &[u8], signature: &[u8]) -> bool {
        hmac::verify(&self.0, message, signature).is_ok()
    }
}
