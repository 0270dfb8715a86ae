-- The store's commands for one room and its match, when they arrive late, twice or never. README.md has the rules.
--
-- The store is atomic here (replication.m), and a takeover is one step (takeover.m): the new owner has the newest
-- copy, or none. A former owner does nothing more, but its commands are still on their way.

type
  Safeguard: enum {
    Nothing,
    NumberCommands, RefuseOlderView, ViewNotOwnership, LoadIsCommand, AnswerAfterCommit, OpenWithOrder,
    FinishWithRecord, EndStoresLost, FirstResultWins, KeepUsedID, DeliveredAfterSuccess, PruneOnlyDelivered
  };

const
  -- The script `check` sets these for each run.
  WITHOUT: Nothing;
  VIEWS: 3;
  COMMANDS: 5;
  ORDERED: 1;   -- 0 is a table that a player opens.

type
  Server: 1..2;
  ViewNumber: 0..5;
  Number: 0..9;
  Result: enum { NoResult, WonByUs, WonByThem, Lost };
  Stage: 0..4;
  Room: record stage: Stage; result: Result; end;
  Command: record
    kind: enum { NoCommand, Open, Save, Finish, Close };  -- `Close` is the command `end`.
    sender: Server;
    view: ViewNumber;   -- The view in which the sender owns the room.
    number: Number;     -- Counts the commands of the sender's process.
    room: Room;
  end;

const ABSENT: 0; OPENED: 1; LAST_HAND: 2; FINISHED: 3; ENDED: 4;

var
  view: ViewNumber;
  owners: array [ViewNumber] of Server;

  -- In memory.
  room: Room;
  isLoaded: boolean;    -- The owner has the room, or has found that the store has none.
  pending: Command;     -- The owner waits for its answer.
  numbers: array [Server] of Number;

  late: Command;        -- The network keeps any one earlier command, and delivers it at any time.

  -- On disk. Each command changes it in one transaction.
  store: record
    view: ViewNumber;   -- The highest view of any command.
    numbers: array [Server] of Number;
    room: Room;
    epoch: ViewNumber;  -- Only for the alternative to ViewNotOwnership.
    match: enum { Unused, Ordered, Undelivered, Delivered, Pruned };
    result: Result;
  end;

  -- Ghosts, which the protocol does not read.
  seen: Room;           -- What players and the site have received.
  siteHasResult: boolean;

function Uses(safeguard: Safeguard): boolean; begin return safeguard != WITHOUT; end;

-- MARK: The promise

procedure ShowResult(result: Result);
begin
  assert seen.result = NoResult | seen.result = result "promise: a match has one result";
  seen.result := result;
end;

procedure Show(shown: Room);
begin
  assert seen.stage = ENDED -> shown.stage = ENDED "promise: an ended room never returns";
  assert shown.stage >= seen.stage "promise: an answered order and a finished hand survive";
  seen.stage := shown.stage;
  if shown.stage = FINISHED then ShowResult(shown.result); end;
end;

function IsResultOwed(): boolean;
begin return !siteHasResult & (seen.result != NoResult | ORDERED = 1 & seen.stage != ABSENT); end;

-- The right side is all work that can still lead to a webhook.
invariant "promise: the site gets the result"
  IsResultOwed() -> store.match = Undelivered | store.room.stage != ABSENT | pending.kind != NoCommand;

liveness "the site gets a stored result" store.match != Undelivered;

-- MARK: The store

function Accepts(command: Command): boolean;
begin
  if Uses(NumberCommands) & command.number <= store.numbers[command.sender] then return false; end;
  if command.view >= store.view | !Uses(RefuseOlderView) then return true; end;
  -- The alternative: the sender owns the room in the store's view, and the record has no later epoch.
  return !Uses(ViewNotOwnership) & owners[store.view] = command.sender & command.view >= store.epoch;
end;

procedure StoreResult(result: Result);
begin
  if store.match = Unused | store.match = Ordered | !Uses(FirstResultWins) then
    store.match := Undelivered;
    store.result := result;
  end;
end;

procedure Apply(command: Command);
begin
  if command.view > store.view then store.view := command.view; end;
  store.numbers[command.sender] := command.number;
  switch command.kind
  case Open:
    if store.match = Unused then
      if Uses(OpenWithOrder) then store.room := command.room; end;
      store.match := Ordered;
    end;
  case Save:
    store.room := command.room;
  case Finish:
    if Uses(FinishWithRecord) then store.room := command.room; end;
    StoreResult(command.room.result);
  case Close:
    clear store.room;
    if store.match != Unused & Uses(EndStoresLost) then StoreResult(Lost); end;
  end;
  if !Uses(ViewNotOwnership) then store.epoch := store.room.stage = ABSENT ? 0 : command.view; end;
end;

rule "the store applies a late command" late.kind != NoCommand & Accepts(late) ==> begin Apply(late); end;

rule "a command for another room brings the view to the store" store.view < view ==> begin store.view := view; end;

rule "the site accepts the webhook"
  store.match = Undelivered
==>
begin
  ShowResult(store.result);
  siteHasResult := true;
  cover store.result = Lost "the site gets `lost`";
  cover store.result != Lost & view > 1 "the site gets a winner";
end;

-- The 2xx may have gone to any former primary.
rule "the store applies `delivered`"
  store.match = Undelivered & (Uses(DeliveredAfterSuccess) -> siteHasResult)
==> begin store.match := Delivered; end;

rule "the store applies `prune`"
  store.match = Delivered | store.match = Undelivered & !Uses(PruneOnlyDelivered)
==>
begin
  store.match := Uses(KeepUsedID) ? Pruned : Unused;
  store.result := NoResult;
end;

-- MARK: The owner

function MaySend(): boolean; begin return numbers[1] + numbers[2] < COMMANDS; end;

-- Sends the room's present state. Each attempt has a new number, so the store keeps no answers for repeats.
procedure Send();
begin
  numbers[owners[view]] := numbers[owners[view]] + 1;
  pending.sender := owners[view];
  pending.view := view;
  pending.number := numbers[owners[view]];
  pending.room := room;
  switch room.stage
  case ABSENT:
    pending.kind := Open;
    pending.room.stage := OPENED;
  case FINISHED: pending.kind := Finish;
  case ENDED: pending.kind := Close;
  else pending.kind := Save;
  end;
  if !Uses(AnswerAfterCommit) then Show(pending.room); end;
end;

function IsReady(): boolean; begin return isLoaded & pending.kind = NoCommand & MaySend(); end;

-- An ordered room begins to exist in the store, and a table in memory.
rule "the site sends or repeats its order" ORDERED = 1 & IsReady() & room.stage = ABSENT ==> begin Send(); end;

rule "a player opens the table"
  ORDERED = 0 & IsReady() & numbers[1] + numbers[2] = 0
==> begin room.stage := OPENED; Send(); end;

rule "a hand ends" IsReady() & room.stage = OPENED ==> begin room.stage := LAST_HAND; Send(); end;

ruleset weWin: boolean do
  rule "the match ends"
    IsReady() & room.stage = LAST_HAND
  ==>
  begin
    room.stage := FINISHED;
    room.result := weWin ? WonByUs : WonByThem;
    Send();
  end;
end;

-- Also before its result, as when its record can't be read.
rule "the room ends" IsReady() & room.stage != ABSENT ==> begin room.stage := ENDED; Send(); end;

rule "the owner times out, and sends again" pending.kind != NoCommand & MaySend() ==> begin Send(); end;

rule "the network keeps the command" pending.kind != NoCommand ==> begin late := pending; end;

rule "the store applies the owner's command, and the answer arrives"
  pending.kind != NoCommand & Accepts(pending)
==>
begin
  Apply(pending);
  if pending.kind = Open then
    -- The answer has the stored room, since an earlier attempt may have opened it.
    room := store.room;
    if seen.stage = ABSENT then seen.stage := OPENED; end;
    cover store.match = Pruned "an order is repeated after its result was pruned";
  end;
  if room.stage != ABSENT then Show(room); end;
  if room.stage = ENDED then clear room; end;
  clear pending;
end;

ruleset owner: Server; hasCopy: boolean do
  rule "a server takes the room over"
    view < VIEWS & (hasCopy -> room.stage != ABSENT & (pending.kind != NoCommand -> MaySend()))
  ==>
  begin
    view := view + 1;
    if Uses(ViewNotOwnership) then clear owners; end;  -- Nothing reads the earlier ones.
    owners[view] := owner;
    isLoaded := hasCopy;
    if !hasCopy then
      clear room;
      clear pending;
    elsif pending.kind != NoCommand then
      Send();
    end;
  end;
end;

rule "an owner without a copy sends `load`"
  !isLoaded
==>
begin
  if Uses(LoadIsCommand) then store.view := view; end;
  isLoaded := true;
  room := store.room;
  if room.stage != ABSENT then Show(room); end;
  cover room.stage = FINISHED "a finished room is restored";
end;

startstate "the store is empty"
begin
  clear owners; clear room; clear pending; clear numbers; clear late; clear store; clear seen; clear siteHasResult;
  view := 1;
  isLoaded := true;
end;
