// The bytes of each file under client/, for the table in web.c.

static const unsigned char index_html[] = {
#embed "../../WebClient/index.html"
};
static const unsigned char icon_svg[] = {
#embed "../../WebClient/icon.svg"
};
static const unsigned char manifest_webmanifest[] = {
#embed "../../WebClient/manifest.webmanifest"
};
static const unsigned char worker_js[] = {
#embed "../../WebClient/worker.js"
};
static const unsigned char css_bar_css[] = {
#embed "../../WebClient/css/bar.css"
};
static const unsigned char css_base_css[] = {
#embed "../../WebClient/css/base.css"
};
static const unsigned char css_cards_css[] = {
#embed "../../WebClient/css/cards.css"
};
static const unsigned char css_center_css[] = {
#embed "../../WebClient/css/center.css"
};
static const unsigned char css_end_css[] = {
#embed "../../WebClient/css/end.css"
};
static const unsigned char css_hint_css[] = {
#embed "../../WebClient/css/hint.css"
};
static const unsigned char css_lobby_css[] = {
#embed "../../WebClient/css/lobby.css"
};
static const unsigned char css_panels_css[] = {
#embed "../../WebClient/css/panels.css"
};
static const unsigned char css_replay_css[] = {
#embed "../../WebClient/css/replay.css"
};
static const unsigned char css_seats_css[] = {
#embed "../../WebClient/css/seats.css"
};
static const unsigned char css_stage_css[] = {
#embed "../../WebClient/css/stage.css"
};
static const unsigned char css_table_css[] = {
#embed "../../WebClient/css/table.css"
};
static const unsigned char css_waiting_css[] = {
#embed "../../WebClient/css/waiting.css"
};
static const unsigned char img_girih_svg[] = {
#embed "../../WebClient/img/girih.svg"
};
static const unsigned char img_icon_192_png[] = {
#embed "../../WebClient/img/icon-192.png"
};
static const unsigned char img_icon_512_png[] = {
#embed "../../WebClient/img/icon-512.png"
};
static const unsigned char img_preview_jpg[] = {
#embed "../../WebClient/img/preview.jpg"
};
static const unsigned char js_announce_js[] = {
#embed "../../WebClient/js/announce.js"
};
static const unsigned char js_app_js[] = {
#embed "../../WebClient/js/app.js"
};
static const unsigned char js_awake_js[] = {
#embed "../../WebClient/js/awake.js"
};
static const unsigned char js_backoff_js[] = {
#embed "../../WebClient/js/backoff.js"
};
static const unsigned char js_blake2b_js[] = {
#embed "../../WebClient/js/blake2b.js"
};
static const unsigned char js_call_js[] = {
#embed "../../WebClient/js/call.js"
};
static const unsigned char js_commitment_js[] = {
#embed "../../WebClient/js/commitment.js"
};
static const unsigned char js_company_js[] = {
#embed "../../WebClient/js/company.js"
};
static const unsigned char js_connection_js[] = {
#embed "../../WebClient/js/connection.js"
};
static const unsigned char js_dom_js[] = {
#embed "../../WebClient/js/dom.js"
};
static const unsigned char js_en_js[] = {
#embed "../../WebClient/js/en.js"
};
static const unsigned char js_fa_js[] = {
#embed "../../WebClient/js/fa.js"
};
static const unsigned char js_faces_courts_js[] = {
#embed "../../WebClient/js/faces/courts.js"
};
static const unsigned char js_faces_deck_js[] = {
#embed "../../WebClient/js/faces/deck.js"
};
static const unsigned char js_faces_icons_js[] = {
#embed "../../WebClient/js/faces/icons.js"
};
static const unsigned char js_faces_medallion_js[] = {
#embed "../../WebClient/js/faces/medallion.js"
};
static const unsigned char js_faces_pips_js[] = {
#embed "../../WebClient/js/faces/pips.js"
};
static const unsigned char js_faces_portraits_js[] = {
#embed "../../WebClient/js/faces/portraits.js"
};
static const unsigned char js_faces_ranks_js[] = {
#embed "../../WebClient/js/faces/ranks.js"
};
static const unsigned char js_faces_suits_js[] = {
#embed "../../WebClient/js/faces/suits.js"
};
static const unsigned char js_hints_js[] = {
#embed "../../WebClient/js/hints.js"
};
static const unsigned char js_history_js[] = {
#embed "../../WebClient/js/history.js"
};
static const unsigned char js_i18n_js[] = {
#embed "../../WebClient/js/i18n.js"
};
static const unsigned char js_keys_js[] = {
#embed "../../WebClient/js/keys.js"
};
static const unsigned char js_links_js[] = {
#embed "../../WebClient/js/links.js"
};
static const unsigned char js_main_js[] = {
#embed "../../WebClient/js/main.js"
};
static const unsigned char js_moves_js[] = {
#embed "../../WebClient/js/moves.js"
};
static const unsigned char js_pacer_js[] = {
#embed "../../WebClient/js/pacer.js"
};
static const unsigned char js_qr_js[] = {
#embed "../../WebClient/js/qr.js"
};
static const unsigned char js_replay_js[] = {
#embed "../../WebClient/js/replay.js"
};
static const unsigned char js_rules_js[] = {
#embed "../../WebClient/js/rules.js"
};
static const unsigned char js_shuffle_js[] = {
#embed "../../WebClient/js/shuffle.js"
};
static const unsigned char js_sound_js[] = {
#embed "../../WebClient/js/sound.js"
};
static const unsigned char js_state_js[] = {
#embed "../../WebClient/js/state.js"
};
static const unsigned char js_storage_js[] = {
#embed "../../WebClient/js/storage.js"
};
static const unsigned char js_views_board_js[] = {
#embed "../../WebClient/js/views/board.js"
};
static const unsigned char js_views_bubble_js[] = {
#embed "../../WebClient/js/views/bubble.js"
};
static const unsigned char js_views_center_js[] = {
#embed "../../WebClient/js/views/center.js"
};
static const unsigned char js_views_chat_js[] = {
#embed "../../WebClient/js/views/chat.js"
};
static const unsigned char js_views_choice_js[] = {
#embed "../../WebClient/js/views/choice.js"
};
static const unsigned char js_views_controls_js[] = {
#embed "../../WebClient/js/views/controls.js"
};
static const unsigned char js_views_dialogs_js[] = {
#embed "../../WebClient/js/views/dialogs.js"
};
static const unsigned char js_views_flights_js[] = {
#embed "../../WebClient/js/views/flights.js"
};
static const unsigned char js_views_hand_js[] = {
#embed "../../WebClient/js/views/hand.js"
};
static const unsigned char js_views_hint_js[] = {
#embed "../../WebClient/js/views/hint.js"
};
static const unsigned char js_views_invite_js[] = {
#embed "../../WebClient/js/views/invite.js"
};
static const unsigned char js_views_latecomers_js[] = {
#embed "../../WebClient/js/views/latecomers.js"
};
static const unsigned char js_views_lobby_js[] = {
#embed "../../WebClient/js/views/lobby.js"
};
static const unsigned char js_views_match_js[] = {
#embed "../../WebClient/js/views/match.js"
};
static const unsigned char js_views_notices_js[] = {
#embed "../../WebClient/js/views/notices.js"
};
static const unsigned char js_views_options_js[] = {
#embed "../../WebClient/js/views/options.js"
};
static const unsigned char js_views_person_js[] = {
#embed "../../WebClient/js/views/person.js"
};
static const unsigned char js_views_profile_js[] = {
#embed "../../WebClient/js/views/profile.js"
};
static const unsigned char js_views_prompt_js[] = {
#embed "../../WebClient/js/views/prompt.js"
};
static const unsigned char js_views_recap_js[] = {
#embed "../../WebClient/js/views/recap.js"
};
static const unsigned char js_views_rematch_js[] = {
#embed "../../WebClient/js/views/rematch.js"
};
static const unsigned char js_views_replay_js[] = {
#embed "../../WebClient/js/views/replay.js"
};
static const unsigned char js_views_ring_js[] = {
#embed "../../WebClient/js/views/ring.js"
};
static const unsigned char js_views_root_js[] = {
#embed "../../WebClient/js/views/root.js"
};
static const unsigned char js_views_scoreboard_js[] = {
#embed "../../WebClient/js/views/scoreboard.js"
};
static const unsigned char js_views_seat_js[] = {
#embed "../../WebClient/js/views/seat.js"
};
static const unsigned char js_views_settings_js[] = {
#embed "../../WebClient/js/views/settings.js"
};
static const unsigned char js_views_sheet_js[] = {
#embed "../../WebClient/js/views/sheet.js"
};
static const unsigned char js_views_stock_js[] = {
#embed "../../WebClient/js/views/stock.js"
};
static const unsigned char js_views_switches_js[] = {
#embed "../../WebClient/js/views/switches.js"
};
static const unsigned char js_views_table_js[] = {
#embed "../../WebClient/js/views/table.js"
};
static const unsigned char js_views_trick_js[] = {
#embed "../../WebClient/js/views/trick.js"
};
static const unsigned char js_views_waiting_js[] = {
#embed "../../WebClient/js/views/waiting.js"
};
static const unsigned char js_views_watcher_js[] = {
#embed "../../WebClient/js/views/watcher.js"
};
static const unsigned char js_visit_js[] = {
#embed "../../WebClient/js/visit.js"
};
