// Embeds the files of the admin port's dashboard in the program. `Dashboard.swift` joins them into
// one page. `Tests/System/Dashboard/run` fails if a file is missing here or precedes one that it imports.

#include "CDashboard.h"

// clang supports C23's #embed in every language mode, but warns about it.
#pragma clang diagnostic ignored "-Wc23-extensions"

static const unsigned char page[] = {
#embed "../../Dashboard/dashboard.html" suffix(,)
    0};

static const unsigned char styles[] = {
#embed "../../Dashboard/css/base.css" suffix(,)
#embed "../../Dashboard/css/panels.css" suffix(,)
#embed "../../Dashboard/css/narrow.css" suffix(,)
    0};

static const unsigned char modules[] = {
#embed "../../Dashboard/js/dom.js" suffix(,)
#embed "../../Dashboard/js/format.js" suffix(,)
#embed "../../Dashboard/js/store.js" suffix(,)
#embed "../../Dashboard/js/plot.js" suffix(,)
#embed "../../Dashboard/js/widgets.js" suffix(,)
#embed "../../Dashboard/js/api.js" suffix(,)
#embed "../../Dashboard/js/cluster.js" suffix(,)
#embed "../../Dashboard/js/history.js" suffix(,)
#embed "../../Dashboard/js/dialog.js" suffix(,)
#embed "../../Dashboard/js/actions.js" suffix(,)
#embed "../../Dashboard/js/panels/bar.js" suffix(,)
#embed "../../Dashboard/js/panels/notices.js" suffix(,)
#embed "../../Dashboard/js/panels/headline.js" suffix(,)
#embed "../../Dashboard/js/panels/numbers.js" suffix(,)
#embed "../../Dashboard/js/panels/events.js" suffix(,)
#embed "../../Dashboard/js/panels/timeline.js" suffix(,)
#embed "../../Dashboard/js/panels/chart.js" suffix(,)
#embed "../../Dashboard/js/panels/trends.js" suffix(,)
#embed "../../Dashboard/js/panels/node.js" suffix(,)
#embed "../../Dashboard/js/panels/nodes.js" suffix(,)
#embed "../../Dashboard/js/panels/costs.js" suffix(,)
#embed "../../Dashboard/js/panels/totals.js" suffix(,)
#embed "../../Dashboard/js/panels/availability.js" suffix(,)
#embed "../../Dashboard/js/panels/policies.js" suffix(,)
#embed "../../Dashboard/js/panels/decisions.js" suffix(,)
#embed "../../Dashboard/js/panels/rollout.js" suffix(,)
#embed "../../Dashboard/js/main.js" suffix(,)
    0};

const unsigned char *dashboard_page(void) { return page; }
const unsigned char *dashboard_styles(void) { return styles; }
const unsigned char *dashboard_modules(void) { return modules; }
