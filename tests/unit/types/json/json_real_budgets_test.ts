/** The real budgets of a command end it before V8's heap is full. */

import { TypeServer } from "../_type_server.ts";
import { testBudgets } from "./_budgets.ts";

testBudgets(TypeServer.start, 1_000_000);
