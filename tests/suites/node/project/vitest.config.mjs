export default { cacheDir: ".cache", test: { testTimeout: 60_000, hookTimeout: 60_000 } };
