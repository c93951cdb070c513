package malformed

//eddyvet:ignore blocking // want `this comment suppresses nothing: write //eddyvet:ignore RULE reason`

//eddyvet:ignore sleep a reason // want `unknown rule "sleep": the rules are alias, blocking`

//eddyvet:ignore blocking a reason
