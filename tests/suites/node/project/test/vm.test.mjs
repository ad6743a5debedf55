import { it } from "vitest";
import serve from "./serve.js";

it("serves", () => serve("/plain"));
