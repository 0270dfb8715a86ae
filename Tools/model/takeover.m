-- How one room moves between three servers, and to and from an atomic store. README.md has the rules.
--
-- A revision goes to the successor, then to the store if it has to, and then to the players. The end of the room
-- is a revision like any other. Each view causes a takeover, so a copy's epoch is also the view that validated it.
--
-- No step has to happen, which covers cuts and sleeping servers. Views drop and add servers without a reason.

type
  Safeguard: enum {
    Nothing,
    CopyFirst, RefuseOlderOwner, NewestCopy, WitnessForEachView, WitnessIsSameProcess, DropAfterCommit,
    OfferEnds, AdmitForgottenEnds, KeepEndUntilStored, EndsWait, StakesWait,
    SaveEachHand, InheritNeed, ExactWhenAlone, DowngradeExact,
    CopiesBeforeStore, WaitForLease, DealAnew, RefuseOlderSave
  };

const
  -- The script `check` sets these for each run.
  WITHOUT: Nothing;
  VIEWS: 3;
  CRASHES: 1;
  CHANGES: 1;   -- Moves, finished hands and ends, after the opening.
  OVERLAP: 1;   -- With 0, all servers install a view at once. That leaves room for more views.
  DISKS: 1;     -- 0 is a cluster without a store.
  STAKE: 1;     -- 0 is a table that plays on while the store can't commit.
  EXACT: 0;     -- With 1, any revision may be stored exactly, as in `durability: move` or before a clean stop.

type
  Server: 1..3;
  Servers: array [Server] of boolean;
  ViewNumber: 0..6;
  Views: 1..5;
  Change: enum { NoChange, Move, Hand, Close };
  Index: 0..3;

  -- What players can see. Each change in a run has its own index, so forks differ. The opening counts as a hand.
  Game: record
    changes: array [Index] of Change;
    deal: ViewNumber;   -- The view in which the running hand was last dealt anew.
    hasEnded: boolean;
  end;

  Kind: enum { NoRecord, Checkpoint, Exact };
  Copy: record
    epoch: ViewNumber;  -- 0 is no copy.
    revision: Index;
    need: Kind;         -- What the store must have before players see this revision.
    game: Game;
  end;

var
  newest: ViewNumber;
  views: array [Views] of record owner: 0..3; successor: 0..3; end;

  -- In memory. Servers have no disk.
  servers: array [Server] of record
    view: ViewNumber;
    since: ViewNumber;      -- The first view that can name this process.
    forgotten: ViewNumber;  -- The highest epoch of an end that it has forgotten: one number for all rooms.
    copy: Copy;
    phase: enum { Idle, Collecting, Copying, Saving, PlayingUnsaved, Playing, Done };
    takeover: record best: Copy; offered: Servers; witnessed: array [Views] of boolean; end;
  end;

  store: record view: ViewNumber; kind: Kind; game: Game; end;

  -- Ghosts, which the protocol does not read.
  seen: record
    game: Game;
    view: ViewNumber;
    hands: array [Index] of boolean;  -- The finished hands that no limit excuses.
    isExact: boolean;                 -- The manual promises an exact restore.
    isInOutage: boolean;              -- The first limit applies.
  end;
  orphaned: ViewNumber;   -- The last view of whose holders a later view had none.
  wasClosed: boolean;
  changes: Index;
  crashes: 0..3;

function Uses(safeguard: Safeguard): boolean; begin return safeguard != WITHOUT; end;

function Holds(s: Server; v: Views): boolean; begin return views[v].owner = s | views[v].successor = s; end;

function IsAlone(s: Server): boolean; begin return views[servers[s].view].successor = 0; end;

-- MARK: The promise

function Contains(a: Game; b: Game): boolean;
begin return forall i: Index do b.changes[i] = NoChange | a.changes[i] = b.changes[i] end; end;

procedure Show(s: Server; isInOutage: boolean);
begin
  alias game: servers[s].copy.game do
    if servers[s].view < seen.view then
      -- A former owner's frames may be late, but they contain nothing new.
      assert Contains(seen.game, game) "promise: a room has one history";
      return;
    end;
    assert seen.game.hasEnded -> game.hasEnded "promise: an ended room never returns";
    if seen.view != 0 & !(game.hasEnded & (wasClosed | seen.game.hasEnded))
       & (!Contains(game, seen.game) | game.deal != seen.game.deal)
    then
      assert forall i: Index do seen.hands[i] -> game.changes[i] = Hand end "promise: a finished hand survives";
      if !seen.isInOutage then
        assert game.deal != seen.game.deal "promise: no hand continues from an older state";
        assert !seen.isExact "promise: an exact room stays exact";
      end;
      assert orphaned >= seen.view "promise: no move is lost while one holder remains";
      cover !game.hasEnded & game.deal != seen.game.deal "a hand is dealt anew";
      cover seen.isInOutage & !game.hasEnded "a table returns as it was last stored";
    end;
    cover seen.isExact & orphaned >= seen.view & !game.hasEnded "an exact room outlives its servers";
    cover game.hasEnded & wasClosed "a room ends";
    seen.game := game;
    seen.view := servers[s].view;
    seen.isInOutage := isInOutage & STAKE = 0;
    seen.isExact := DISKS = 1 & (IsAlone(s) | servers[s].copy.need = Exact);
    if DISKS = 1 & !seen.isInOutage then
      for i: Index do seen.hands[i] := game.changes[i] = Hand; end;
    end;
  end;
end;

-- MARK: Views and crashes

-- A server that installs a view stops the room, and keeps it as a copy. It may skip views.
procedure Install(s: Server; v: ViewNumber);
begin
  if v > servers[s].view then
    servers[s].view := v;
    servers[s].phase := Idle;
    clear servers[s].takeover;
  end;
end;

-- Any pair may hold the room, so the model does not depend on placement.
ruleset owner: Server; successor: 0..3 do
  rule "a view is chosen"
    newest < VIEWS & owner != successor
    & !(newest = 1 & views[1].successor = 0 & (owner = 3 | owner = 1 & successor = 3))  -- 2 and 3 are interchangeable.
  ==>
  begin
    newest := newest + 1;
    views[newest].owner := owner;
    views[newest].successor := successor;
    if OVERLAP = 0 then
      for s: Server do Install(s, newest); end;
      store.view := newest;
    end;
  end;
end;

-- A view's other members matter only for a restore, so the model chooses them then.
procedure NoteMembers(view: Views; members: Servers);
begin
  for v: Views do
    if orphaned < v & v < view & !exists s: Server do Holds(s, v) & members[s] & servers[s].since <= v end
    then orphaned := v; end;
  end;
end;

-- After the last view, a crash is the same as taking no more steps.
ruleset s: Server do
  rule "a server restarts"
    crashes < CRASHES & newest < VIEWS
  ==>
  begin
    crashes := crashes + 1;
    clear servers[s];
    servers[s].view := newest + 1;
    servers[s].since := newest + 1;
  end;
end;

-- MARK: Revisions

-- Begins the commit of the owner's copy. Only a committed checkpoint or end clears `need`. So the revision after
-- an exact one is stored too, by whichever server has the room then.
procedure Propose(s: Server; isExact: boolean);
begin
  alias copy: servers[s].copy do
    if copy.need = Exact then copy.need := Checkpoint; end;
    if isExact | IsAlone(s) & Uses(ExactWhenAlone) then copy.need := Exact; end;
    if copy.game.hasEnded then copy.need := Checkpoint; end;
    if DISKS = 0 then copy.need := NoRecord; end;
    copy.epoch := servers[s].view;
  end;
  servers[s].phase := Copying;
  clear servers[s].takeover;
end;

function StoreAccepts(s: Server): boolean;
begin return Uses(RefuseOlderSave) -> servers[s].view >= store.view; end;

-- Steps that only a later takeover could notice are left out in the last view.
ruleset s: Server do alias own: servers[s] do
  ruleset change: Change; isExact: boolean do
    rule "the owner applies a change"
      changes < CHANGES & own.view < VIEWS
      & change != NoChange & (isExact -> EXACT = 1) & (change = Hand -> DISKS = 1)
      & (own.phase = Playing | own.phase = PlayingUnsaved) & !own.copy.game.hasEnded
    ==>
    begin
      changes := changes + 1;
      own.copy.revision := own.copy.revision + 1;
      own.copy.game.changes[changes] := change;
      if change = Hand & Uses(SaveEachHand) then own.copy.need := Checkpoint; end;
      if change = Close then
        own.copy.game.hasEnded := true;
        wasClosed := true;
      end;
      Propose(s, isExact);
    end;
  end;

  -- The acknowledgement arrives in a later step, or never.
  rule "the successor, if there is one, takes the revision"
    own.phase = Copying
    & (IsAlone(s) | !Uses(RefuseOlderOwner) | servers[views[own.view].successor].view <= own.view)
  ==>
  begin
    if !IsAlone(s) then
      Install(views[own.view].successor, own.view);
      servers[views[own.view].successor].copy := own.copy;
    end;
    own.phase := Saving;
  end;

  rule "players see a revision that needs no store"
    (own.phase = Saving | own.phase = Copying & !Uses(CopyFirst)) & own.copy.need = NoRecord
  ==>
  begin
    cover seen.view != 0 & views[seen.view].owner != s & !own.copy.game.hasEnded "a failover needs no store";
    Show(s, false);
    own.phase := Playing;
  end;

  -- `save` also creates the record, so a table that opened during an outage needs no mark.
  ruleset isAnswered: boolean do
    rule "the store commits `save` or `end`, and players see the revision if the answer arrives"
      (own.phase = Saving | own.phase = PlayingUnsaved) & own.copy.need != NoRecord & StoreAccepts(s)
    ==>
    begin
      cover own.phase = PlayingUnsaved & store.kind = NoRecord & own.view > 1 "a later owner stores a table first";
      clear store;
      store.view := own.view;
      if !own.copy.game.hasEnded then
        store.kind := own.copy.need;
        store.game := own.copy.game;
      end;
      -- The room has a successor again, so the manual promises only the checkpoint.
      if !IsAlone(s) & own.copy.need != Exact & own.view >= seen.view then seen.isExact := false; end;
      if isAnswered then
        Show(s, false);
        if own.copy.need = Checkpoint | !Uses(DowngradeExact) then own.copy.need := NoRecord; end;
        own.phase := Playing;
      end;
    end;
  end;

  rule "the store can't commit, and players see the revision without it"
    own.phase = Saving & own.copy.need != NoRecord
    & (Uses(StakesWait) -> STAKE = 0) & (Uses(EndsWait) -> !own.copy.game.hasEnded)
  ==>
  begin
    Show(s, true);
    own.phase := PlayingUnsaved;
  end;

  ruleset other: Server do
    rule "the successor learns that its revision is stored"
      own.view < VIEWS & own.phase = Playing & servers[other].copy.need != own.copy.need
      & servers[other].copy.epoch = own.view & servers[other].copy.revision = own.copy.revision
    ==> begin servers[other].copy.need := own.copy.need; end;

    rule "a former holder drops its copy of an older epoch"
      (own.phase = Playing | own.phase = PlayingUnsaved | own.phase = Copying & !Uses(DropAfterCommit))
      & own.view < VIEWS & servers[other].copy.epoch != 0 & servers[other].copy.epoch < own.view
    ==>
    begin
      Install(other, own.view);
      clear servers[other].copy;
    end;
  end;

  rule "a server forgets an ended room"
    own.copy.game.hasEnded & own.view < VIEWS & (own.phase = Idle | own.phase = Playing)
    & (Uses(KeepEndUntilStored) -> own.copy.need = NoRecord)
  ==>
  begin
    if Uses(AdmitForgottenEnds) then own.forgotten := own.copy.epoch; end;
    clear own.copy;
    if own.phase = Playing then own.phase := Done; end;
  end;
end; end;

-- MARK: Takeover

-- The sender installs the owner's view, and sends its copy and `forgotten`. It is a witness for an earlier view if
-- no revision can have committed there without its knowledge.
procedure Offer(sender: Server; owner: Server);
begin
  Install(sender, servers[owner].view);
  alias takeover: servers[owner].takeover; best: takeover.best; copy: servers[sender].copy do
    takeover.offered[sender] := true;
    if (Uses(OfferEnds) | !copy.game.hasEnded)
       & (best.epoch = 0 | Uses(NewestCopy)
          & (copy.epoch > best.epoch | copy.epoch = best.epoch & copy.revision > best.revision))
    then best := copy; end;
    for v: Views do
      if v < servers[owner].view & Holds(sender, v) & servers[sender].forgotten < v
         & (Uses(WitnessIsSameProcess) -> servers[sender].since <= v)
      then takeover.witnessed[v] := true; end;
    end;
  end;
end;

function HasSureCopy(s: Server): boolean;
begin
  alias takeover: servers[s].takeover do
    return takeover.best.epoch != 0 & (Uses(WitnessForEachView) ->
      forall v: Views do takeover.best.epoch < v & v < servers[s].view -> takeover.witnessed[v] end);
  end;
end;

ruleset s: Server do alias own: servers[s] do
  ruleset v: Views do
    rule "an owner installs its view"
      views[v].owner = s & (own.view < v | own.view = v & own.phase = Idle)
    ==>
    begin
      Install(s, v);
      own.phase := Collecting;
      Offer(s, s);
    end;
  end;

  -- Servers outside of the view offer too.
  ruleset sender: Server do
    rule "a server offers what it has"
      own.phase = Collecting & !own.takeover.offered[sender] & servers[sender].view <= own.view
    ==> begin Offer(sender, s); end;
  end;

  -- The owner may wait for more offers, but it need not.
  rule "the owner continues from a sure copy"
    own.phase = Collecting & HasSureCopy(s)
  ==>
  begin
    cover own.takeover.best.epoch + 1 < own.view "a copy that missed a view is continued";
    own.copy := own.takeover.best;
    if !Uses(InheritNeed) then own.copy.need := NoRecord; end;
    Propose(s, false);
  end;

  rule "the leases run out, and the owner restores the room or gives it up"
    own.phase = Collecting & !HasSureCopy(s) & StoreAccepts(s)
    & (Uses(CopiesBeforeStore) -> IsAlone(s) | own.takeover.offered[views[own.view].successor])
  ==>
  var members: Servers;
  begin
    -- The owner waits for the offers of all members. So a third server that has not offered is no member.
    for m: Server do members[m] := own.takeover.offered[m] | Holds(m, own.view); end;
    NoteMembers(own.view, members);
    -- A server whose lease has run out plays again only after it has the view of a majority.
    if Uses(WaitForLease) then
      for other: Server do Install(other, own.view); end;
    end;
    if DISKS = 1 then store.view := own.view; end;
    clear own.copy;
    own.copy.game := store.game;
    own.copy.game.hasEnded := store.kind = NoRecord;
    if store.kind = Exact then own.copy.need := Exact;
    elsif Uses(DealAnew) then own.copy.game.deal := own.view; end;
    Propose(s, false);
  end;
end; end;

-- This can be reached from every state.
liveness "the last owner shows the room or its end"
  newest = VIEWS & seen.view = newest;

ruleset isAlone: boolean do
  startstate "server 1 opens the room"
  begin
    clear views; clear servers; clear store; clear seen; clear orphaned; clear wasClosed; clear changes; clear crashes;
    newest := 1;
    views[1].owner := 1;
    views[1].successor := isAlone ? 0 : 2;
    for s: Server do servers[s].view := 1; end;
    servers[1].copy.game.changes[0] := Hand;
    servers[1].copy.need := Checkpoint;
    Propose(1, false);
  end;
end;
