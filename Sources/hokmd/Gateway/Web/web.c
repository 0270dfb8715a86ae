// The files of the web client, embedded in the program. Each file under client/ appears twice:
// in contents.h and in the table below. `Tests/System/Browser/run` fails if one is missing.
// Only the page of release 0.1.0 uses img/girih.svg.

#include "CWebClient.h"

// #embed is part of C23; clang supports it in all language modes.
#pragma clang diagnostic ignored "-Wc23-extensions"

#define HTML "text/html; charset=utf-8"
#define SCRIPT "text/javascript; charset=utf-8"
#define STYLE "text/css; charset=utf-8"
#define PICTURE "image/svg+xml"
#define PNG "image/png"
#define JPEG "image/jpeg"
#define MANIFEST "application/manifest+json"

#include "contents.h"

#define ENTRY(path, type, bytes) {path, type, bytes, sizeof(bytes)}

static const struct web_client_file files[] = {
    ENTRY("/", HTML, index_html),
    ENTRY("/icon.svg", PICTURE, icon_svg),
    ENTRY("/manifest.webmanifest", MANIFEST, manifest_webmanifest),
    ENTRY("/worker.js", SCRIPT, worker_js),
    ENTRY("/css/bar.css", STYLE, css_bar_css),
    ENTRY("/css/base.css", STYLE, css_base_css),
    ENTRY("/css/cards.css", STYLE, css_cards_css),
    ENTRY("/css/center.css", STYLE, css_center_css),
    ENTRY("/css/end.css", STYLE, css_end_css),
    ENTRY("/css/hint.css", STYLE, css_hint_css),
    ENTRY("/css/lobby.css", STYLE, css_lobby_css),
    ENTRY("/css/panels.css", STYLE, css_panels_css),
    ENTRY("/css/replay.css", STYLE, css_replay_css),
    ENTRY("/css/seats.css", STYLE, css_seats_css),
    ENTRY("/css/stage.css", STYLE, css_stage_css),
    ENTRY("/css/table.css", STYLE, css_table_css),
    ENTRY("/css/waiting.css", STYLE, css_waiting_css),
    ENTRY("/img/girih.svg", PICTURE, img_girih_svg),
    ENTRY("/img/icon-192.png", PNG, img_icon_192_png),
    ENTRY("/img/icon-512.png", PNG, img_icon_512_png),
    ENTRY("/img/preview.jpg", JPEG, img_preview_jpg),
    ENTRY("/js/announce.js", SCRIPT, js_announce_js),
    ENTRY("/js/app.js", SCRIPT, js_app_js),
    ENTRY("/js/awake.js", SCRIPT, js_awake_js),
    ENTRY("/js/backoff.js", SCRIPT, js_backoff_js),
    ENTRY("/js/blake2b.js", SCRIPT, js_blake2b_js),
    ENTRY("/js/call.js", SCRIPT, js_call_js),
    ENTRY("/js/commitment.js", SCRIPT, js_commitment_js),
    ENTRY("/js/company.js", SCRIPT, js_company_js),
    ENTRY("/js/connection.js", SCRIPT, js_connection_js),
    ENTRY("/js/dom.js", SCRIPT, js_dom_js),
    ENTRY("/js/en.js", SCRIPT, js_en_js),
    ENTRY("/js/fa.js", SCRIPT, js_fa_js),
    ENTRY("/js/faces/courts.js", SCRIPT, js_faces_courts_js),
    ENTRY("/js/faces/deck.js", SCRIPT, js_faces_deck_js),
    ENTRY("/js/faces/icons.js", SCRIPT, js_faces_icons_js),
    ENTRY("/js/faces/medallion.js", SCRIPT, js_faces_medallion_js),
    ENTRY("/js/faces/pips.js", SCRIPT, js_faces_pips_js),
    ENTRY("/js/faces/portraits.js", SCRIPT, js_faces_portraits_js),
    ENTRY("/js/faces/ranks.js", SCRIPT, js_faces_ranks_js),
    ENTRY("/js/faces/suits.js", SCRIPT, js_faces_suits_js),
    ENTRY("/js/hints.js", SCRIPT, js_hints_js),
    ENTRY("/js/history.js", SCRIPT, js_history_js),
    ENTRY("/js/i18n.js", SCRIPT, js_i18n_js),
    ENTRY("/js/keys.js", SCRIPT, js_keys_js),
    ENTRY("/js/links.js", SCRIPT, js_links_js),
    ENTRY("/js/main.js", SCRIPT, js_main_js),
    ENTRY("/js/moves.js", SCRIPT, js_moves_js),
    ENTRY("/js/pacer.js", SCRIPT, js_pacer_js),
    ENTRY("/js/qr.js", SCRIPT, js_qr_js),
    ENTRY("/js/replay.js", SCRIPT, js_replay_js),
    ENTRY("/js/rules.js", SCRIPT, js_rules_js),
    ENTRY("/js/shuffle.js", SCRIPT, js_shuffle_js),
    ENTRY("/js/sound.js", SCRIPT, js_sound_js),
    ENTRY("/js/state.js", SCRIPT, js_state_js),
    ENTRY("/js/storage.js", SCRIPT, js_storage_js),
    ENTRY("/js/views/board.js", SCRIPT, js_views_board_js),
    ENTRY("/js/views/bubble.js", SCRIPT, js_views_bubble_js),
    ENTRY("/js/views/center.js", SCRIPT, js_views_center_js),
    ENTRY("/js/views/chat.js", SCRIPT, js_views_chat_js),
    ENTRY("/js/views/choice.js", SCRIPT, js_views_choice_js),
    ENTRY("/js/views/controls.js", SCRIPT, js_views_controls_js),
    ENTRY("/js/views/dialogs.js", SCRIPT, js_views_dialogs_js),
    ENTRY("/js/views/flights.js", SCRIPT, js_views_flights_js),
    ENTRY("/js/views/hand.js", SCRIPT, js_views_hand_js),
    ENTRY("/js/views/hint.js", SCRIPT, js_views_hint_js),
    ENTRY("/js/views/invite.js", SCRIPT, js_views_invite_js),
    ENTRY("/js/views/latecomers.js", SCRIPT, js_views_latecomers_js),
    ENTRY("/js/views/lobby.js", SCRIPT, js_views_lobby_js),
    ENTRY("/js/views/match.js", SCRIPT, js_views_match_js),
    ENTRY("/js/views/notices.js", SCRIPT, js_views_notices_js),
    ENTRY("/js/views/options.js", SCRIPT, js_views_options_js),
    ENTRY("/js/views/person.js", SCRIPT, js_views_person_js),
    ENTRY("/js/views/profile.js", SCRIPT, js_views_profile_js),
    ENTRY("/js/views/prompt.js", SCRIPT, js_views_prompt_js),
    ENTRY("/js/views/recap.js", SCRIPT, js_views_recap_js),
    ENTRY("/js/views/rematch.js", SCRIPT, js_views_rematch_js),
    ENTRY("/js/views/replay.js", SCRIPT, js_views_replay_js),
    ENTRY("/js/views/ring.js", SCRIPT, js_views_ring_js),
    ENTRY("/js/views/root.js", SCRIPT, js_views_root_js),
    ENTRY("/js/views/scoreboard.js", SCRIPT, js_views_scoreboard_js),
    ENTRY("/js/views/seat.js", SCRIPT, js_views_seat_js),
    ENTRY("/js/views/settings.js", SCRIPT, js_views_settings_js),
    ENTRY("/js/views/sheet.js", SCRIPT, js_views_sheet_js),
    ENTRY("/js/views/stock.js", SCRIPT, js_views_stock_js),
    ENTRY("/js/views/switches.js", SCRIPT, js_views_switches_js),
    ENTRY("/js/views/table.js", SCRIPT, js_views_table_js),
    ENTRY("/js/views/trick.js", SCRIPT, js_views_trick_js),
    ENTRY("/js/views/waiting.js", SCRIPT, js_views_waiting_js),
    ENTRY("/js/views/watcher.js", SCRIPT, js_views_watcher_js),
    ENTRY("/js/visit.js", SCRIPT, js_visit_js),
};

const struct web_client_file *web_client_file(size_t index) {
    return index < sizeof(files) / sizeof(files[0]) ? &files[index] : NULL;
}
