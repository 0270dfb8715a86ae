// The bytes of each file under client/, for the table in web.c.

static const unsigned char index_html[] = {
#embed "client/index.html"
};
static const unsigned char icon_svg[] = {
#embed "client/icon.svg"
};
static const unsigned char manifest_webmanifest[] = {
#embed "client/manifest.webmanifest"
};
static const unsigned char worker_js[] = {
#embed "client/worker.js"
};
static const unsigned char css_bar_css[] = {
#embed "client/css/bar.css"
};
static const unsigned char css_base_css[] = {
#embed "client/css/base.css"
};
static const unsigned char css_cards_css[] = {
#embed "client/css/cards.css"
};
static const unsigned char css_center_css[] = {
#embed "client/css/center.css"
};
static const unsigned char css_end_css[] = {
#embed "client/css/end.css"
};
static const unsigned char css_hint_css[] = {
#embed "client/css/hint.css"
};
static const unsigned char css_lobby_css[] = {
#embed "client/css/lobby.css"
};
static const unsigned char css_panels_css[] = {
#embed "client/css/panels.css"
};
static const unsigned char css_replay_css[] = {
#embed "client/css/replay.css"
};
static const unsigned char css_seats_css[] = {
#embed "client/css/seats.css"
};
static const unsigned char css_stage_css[] = {
#embed "client/css/stage.css"
};
static const unsigned char css_table_css[] = {
#embed "client/css/table.css"
};
static const unsigned char css_waiting_css[] = {
#embed "client/css/waiting.css"
};
static const unsigned char img_girih_svg[] = {
#embed "client/img/girih.svg"
};
static const unsigned char img_icon_192_png[] = {
#embed "client/img/icon-192.png"
};
static const unsigned char img_icon_512_png[] = {
#embed "client/img/icon-512.png"
};
static const unsigned char img_preview_jpg[] = {
#embed "client/img/preview.jpg"
};
static const unsigned char js_announce_js[] = {
#embed "client/js/announce.js"
};
static const unsigned char js_app_js[] = {
#embed "client/js/app.js"
};
static const unsigned char js_awake_js[] = {
#embed "client/js/awake.js"
};
static const unsigned char js_backoff_js[] = {
#embed "client/js/backoff.js"
};
static const unsigned char js_blake2b_js[] = {
#embed "client/js/blake2b.js"
};
static const unsigned char js_call_js[] = {
#embed "client/js/call.js"
};
static const unsigned char js_commitment_js[] = {
#embed "client/js/commitment.js"
};
static const unsigned char js_company_js[] = {
#embed "client/js/company.js"
};
static const unsigned char js_connection_js[] = {
#embed "client/js/connection.js"
};
static const unsigned char js_dom_js[] = {
#embed "client/js/dom.js"
};
static const unsigned char js_en_js[] = {
#embed "client/js/en.js"
};
static const unsigned char js_fa_js[] = {
#embed "client/js/fa.js"
};
static const unsigned char js_faces_courts_js[] = {
#embed "client/js/faces/courts.js"
};
static const unsigned char js_faces_deck_js[] = {
#embed "client/js/faces/deck.js"
};
static const unsigned char js_faces_icons_js[] = {
#embed "client/js/faces/icons.js"
};
static const unsigned char js_faces_medallion_js[] = {
#embed "client/js/faces/medallion.js"
};
static const unsigned char js_faces_pips_js[] = {
#embed "client/js/faces/pips.js"
};
static const unsigned char js_faces_portraits_js[] = {
#embed "client/js/faces/portraits.js"
};
static const unsigned char js_faces_ranks_js[] = {
#embed "client/js/faces/ranks.js"
};
static const unsigned char js_faces_suits_js[] = {
#embed "client/js/faces/suits.js"
};
static const unsigned char js_hints_js[] = {
#embed "client/js/hints.js"
};
static const unsigned char js_history_js[] = {
#embed "client/js/history.js"
};
static const unsigned char js_i18n_js[] = {
#embed "client/js/i18n.js"
};
static const unsigned char js_keys_js[] = {
#embed "client/js/keys.js"
};
static const unsigned char js_links_js[] = {
#embed "client/js/links.js"
};
static const unsigned char js_main_js[] = {
#embed "client/js/main.js"
};
static const unsigned char js_moves_js[] = {
#embed "client/js/moves.js"
};
static const unsigned char js_pacer_js[] = {
#embed "client/js/pacer.js"
};
static const unsigned char js_qr_js[] = {
#embed "client/js/qr.js"
};
static const unsigned char js_replay_js[] = {
#embed "client/js/replay.js"
};
static const unsigned char js_rules_js[] = {
#embed "client/js/rules.js"
};
static const unsigned char js_shuffle_js[] = {
#embed "client/js/shuffle.js"
};
static const unsigned char js_sound_js[] = {
#embed "client/js/sound.js"
};
static const unsigned char js_state_js[] = {
#embed "client/js/state.js"
};
static const unsigned char js_storage_js[] = {
#embed "client/js/storage.js"
};
static const unsigned char js_views_board_js[] = {
#embed "client/js/views/board.js"
};
static const unsigned char js_views_bubble_js[] = {
#embed "client/js/views/bubble.js"
};
static const unsigned char js_views_center_js[] = {
#embed "client/js/views/center.js"
};
static const unsigned char js_views_chat_js[] = {
#embed "client/js/views/chat.js"
};
static const unsigned char js_views_choice_js[] = {
#embed "client/js/views/choice.js"
};
static const unsigned char js_views_controls_js[] = {
#embed "client/js/views/controls.js"
};
static const unsigned char js_views_dialogs_js[] = {
#embed "client/js/views/dialogs.js"
};
static const unsigned char js_views_flights_js[] = {
#embed "client/js/views/flights.js"
};
static const unsigned char js_views_hand_js[] = {
#embed "client/js/views/hand.js"
};
static const unsigned char js_views_hint_js[] = {
#embed "client/js/views/hint.js"
};
static const unsigned char js_views_invite_js[] = {
#embed "client/js/views/invite.js"
};
static const unsigned char js_views_latecomers_js[] = {
#embed "client/js/views/latecomers.js"
};
static const unsigned char js_views_lobby_js[] = {
#embed "client/js/views/lobby.js"
};
static const unsigned char js_views_match_js[] = {
#embed "client/js/views/match.js"
};
static const unsigned char js_views_notices_js[] = {
#embed "client/js/views/notices.js"
};
static const unsigned char js_views_options_js[] = {
#embed "client/js/views/options.js"
};
static const unsigned char js_views_person_js[] = {
#embed "client/js/views/person.js"
};
static const unsigned char js_views_profile_js[] = {
#embed "client/js/views/profile.js"
};
static const unsigned char js_views_prompt_js[] = {
#embed "client/js/views/prompt.js"
};
static const unsigned char js_views_recap_js[] = {
#embed "client/js/views/recap.js"
};
static const unsigned char js_views_rematch_js[] = {
#embed "client/js/views/rematch.js"
};
static const unsigned char js_views_replay_js[] = {
#embed "client/js/views/replay.js"
};
static const unsigned char js_views_ring_js[] = {
#embed "client/js/views/ring.js"
};
static const unsigned char js_views_root_js[] = {
#embed "client/js/views/root.js"
};
static const unsigned char js_views_scoreboard_js[] = {
#embed "client/js/views/scoreboard.js"
};
static const unsigned char js_views_seat_js[] = {
#embed "client/js/views/seat.js"
};
static const unsigned char js_views_settings_js[] = {
#embed "client/js/views/settings.js"
};
static const unsigned char js_views_sheet_js[] = {
#embed "client/js/views/sheet.js"
};
static const unsigned char js_views_stock_js[] = {
#embed "client/js/views/stock.js"
};
static const unsigned char js_views_switches_js[] = {
#embed "client/js/views/switches.js"
};
static const unsigned char js_views_table_js[] = {
#embed "client/js/views/table.js"
};
static const unsigned char js_views_trick_js[] = {
#embed "client/js/views/trick.js"
};
static const unsigned char js_views_waiting_js[] = {
#embed "client/js/views/waiting.js"
};
static const unsigned char js_views_watcher_js[] = {
#embed "client/js/views/watcher.js"
};
static const unsigned char js_visit_js[] = {
#embed "client/js/visit.js"
};
