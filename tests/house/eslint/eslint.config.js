// ESLint's recommended rules. tests/house/lint_test.py installs this folder into build/eslint.
const js = require("@eslint/js");
const globals = require("globals");

module.exports = [
    js.configs.recommended,
    {files: ["**/*.js"], languageOptions: {sourceType: "commonjs"}},
    {languageOptions: {globals: globals.node}},
    {
        // The build joins these files into one script, so they use each other's top-level names.
        files: ["src/admin/dashboard/*.js"],
        languageOptions: {sourceType: "script"},
        rules: {
            "no-undef": "off",
            "no-redeclare": ["error", {builtinGlobals: false}],
            "no-unused-vars": ["error", {vars: "local"}],
        },
    },
];
