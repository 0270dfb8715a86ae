#ifndef CDASHBOARD_H
#define CDASHBOARD_H

// Each function returns a UTF-8 string that is valid for the lifetime of the process.

/// The dashboard's HTML page, with an empty style element and an empty script element.
const unsigned char *dashboard_page(void);
/// All style sheets.
const unsigned char *dashboard_styles(void);
/// All JavaScript modules, each after those that it imports.
const unsigned char *dashboard_modules(void);

#endif
