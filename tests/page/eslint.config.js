// The lints for the script of the html report, which run.sh copies to assets/, and for its tests.

import js from "@eslint/js";
import globals from "globals";

export default [
  js.configs.recommended,
  { rules: { eqeqeq: "error", "prefer-const": "error", "no-var": "error", "max-lines": ["error", 600], "max-lines-per-function": ["error", 70] } },
  {
    files: ["assets/*.js"],
    languageOptions: { globals: globals.browser },
    rules: {
      // Text from the input must never be parsed as markup.
      "no-restricted-properties": ["error", ...["innerHTML", "outerHTML", "insertAdjacentHTML"].map((property) => ({ property }))],
    },
  },
  { files: ["*.mjs"], languageOptions: { globals: { ...globals.node, ...globals.browser } } },
];
