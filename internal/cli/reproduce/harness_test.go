package reproduce

import "eddy/internal/test/eddytest"

// eddy is the program with all built-in services.
var eddy = eddytest.Program()
