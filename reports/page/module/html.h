/* The HTML file: the built page, with blocks of data in place of its marker. Each block is deflated
 * and encoded without "<", so no name or title can end its element. Errors go to stderr. */
#ifndef SCENARIOS_PAGE_HTML_H
#define SCENARIOS_PAGE_HTML_H

#include "reports/output/output.h"
#include "reports/page/module/trace.h"
#include "sim/plan/plan.h"

struct page_html {
    char *folder; /* Of the built page. */
    char *page;   /* Its text, and */
    char *kinds;  /* the node kinds of its simulator, each between spaces. */
    struct output output;
    bool opened;
    bool playground; /* Its script and its simulator include the live cluster. */
    cJSON *manifest; /* `Manifest` in reports/page/src/engine/manifest.ts; the caller fills it. */
    bool needs_simulator;
    uint32_t trace_count;
};

/* Find the built page and begin the file `out`. Call page_html_close() in either case. */
SIM_NODISCARD bool page_html_open(struct page_html *html, const char *out, bool playground);
/* Complete the file, or with `complete` false leave an older one as it is. False if no file was
 * written. */
SIM_NODISCARD bool page_html_close(struct page_html *html, bool complete);

/* Does the page's simulator have all kinds of this plan? */
bool page_html_can_run(const struct page_html *html, const struct sim_plan *plan);
/* Write a trace, and name its block in an entry of the manifest. */
SIM_NODISCARD bool page_html_add_trace(struct page_html *html, cJSON *entry,
                                       const struct page_trace *trace);

/* The path of a folder of the source tree, or of its installed copy, to be freed; NULL if neither
 * exists. */
char *page_find_data(const char *name);

#endif
