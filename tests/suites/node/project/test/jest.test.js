"use strict";

const { it, jest: mocks } = require("@jest/globals");
const serve = require("./serve.js");

mocks.mock("pg");
require("pg");

it.concurrent.each([1, 2])("overlaps %i", () => serve("/concurrent"));
