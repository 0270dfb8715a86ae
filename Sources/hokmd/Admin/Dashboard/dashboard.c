// Embeds the files of the admin port's dashboard in the program. `Dashboard.swift` joins them into
// one page. `Tests/Dashboard/run` fails if a file is missing here or precedes one that it imports.

#include "CDashboard.h"

// clang supports C23's #embed in every language mode, but warns about it.
#pragma clang diagnostic ignored "-Wc23-extensions"

static const unsigned char page[] = {
#embed "page/dashboard.html" suffix(,)
    0};

static const unsigned char styles[] = {
#embed "page/css/base.css" suffix(,)
#embed "page/css/panels.css" suffix(,)
#embed "page/css/narrow.css" suffix(,)
    0};

static const unsigned char modules[] = {
#embed "page/js/dom.js" suffix(,)
#embed "page/js/format.js" suffix(,)
#embed "page/js/store.js" suffix(,)
#embed "page/js/plot.js" suffix(,)
#embed "page/js/widgets.js" suffix(,)
#embed "page/js/api.js" suffix(,)
#embed "page/js/cluster.js" suffix(,)
#embed "page/js/history.js" suffix(,)
#embed "page/js/dialog.js" suffix(,)
#embed "page/js/actions.js" suffix(,)
#embed "page/js/panels/bar.js" suffix(,)
#embed "page/js/panels/notices.js" suffix(,)
#embed "page/js/panels/headline.js" suffix(,)
#embed "page/js/panels/numbers.js" suffix(,)
#embed "page/js/panels/events.js" suffix(,)
#embed "page/js/panels/timeline.js" suffix(,)
#embed "page/js/panels/chart.js" suffix(,)
#embed "page/js/panels/trends.js" suffix(,)
#embed "page/js/panels/node.js" suffix(,)
#embed "page/js/panels/nodes.js" suffix(,)
#embed "page/js/panels/costs.js" suffix(,)
#embed "page/js/panels/totals.js" suffix(,)
#embed "page/js/panels/availability.js" suffix(,)
#embed "page/js/panels/policies.js" suffix(,)
#embed "page/js/panels/decisions.js" suffix(,)
#embed "page/js/panels/rollout.js" suffix(,)
#embed "page/js/main.js" suffix(,)
    0};

const unsigned char *dashboard_page(void) { return page; }
const unsigned char *dashboard_styles(void) { return styles; }
const unsigned char *dashboard_modules(void) { return modules; }
