-- How three nodes replicate the store: a primary and secondaries, listed by agreed views. README.md has the rules.
--
-- The stored data is the result of one match, of which the first wins. The primary of each view tries to store
-- another result, so a lost or forked commit shows as a second result.
--
-- No step has to happen. A cut, a lost message, a dead node and a hung disk are steps that do not happen, for any
-- length of time. Views change without a reason, which covers wrong suspicions.

type
  Safeguard: enum {
    Nothing,
    WaitForAllListed, SyncBeforeAnswer, FailureIsNoAnswer, RefuseOlderPrimary, AnswerInOrder, NewViewAfterRestart,
    AskPeerAfterRestart, NeverSettleOnEmpty, NewestByView, MatchByView, CommitBeforeServing, ReplaceAtomically,
    IgnoreRepeats, CatchUpBeforeListing, WaitForProposed, KeepTwoListed, FenceReads, PostOnlyCommitted, EmptyIsNoPeer
  };

const
  -- The script `check` sets these for each run.
  WITHOUT: Nothing;
  VIEWS: 3;
  CRASHES: 1;
  DAMAGES: 1;   -- How many of the crashes may empty the disk or roll it back.
  ROLLBACKS: 1; -- With 0, a damaged disk is always empty. With 1, one may be rolled back, and with 2 each.
  LISTED: 3;    -- The replicas of the first view.
  MINIMUM: 2;   -- 1 with fewer than three machines.
  OVERLAP: 1;   -- With 0, all nodes learn a view at once. That leaves room for more views.
  SPLIT: 1;     -- With 0, a replica receives and syncs a batch in one step.
  READS: 1;
  DEAD: 0;      -- This node takes no step at all.

type
  Node: 1..3;
  Nodes: array [Node] of boolean;
  ViewNumber: 0..6;
  Result: ViewNumber;   -- 0 is no result.
  View: record primary: 0..3; listed: Nodes; end;

  -- A database. Its position (view, number) names the last batch, and is written in the batch's transaction.
  Data: record view: ViewNumber; number: 0..12; result: Result; end;

  -- A primary has one request at a time, which goes to all replicas and to itself. An answer names its request.
  Request: record
    kind: enum { NoRequest, Ask, Batch };
    view: ViewNumber;
    base: Data;         -- A batch carries only the position. A replica at another position fetches the data.
    command: Result;    -- 0 is an empty batch.
  end;

var
  -- The views. `proposal` lists one more replica. It can be chosen as the next view only, at any time.
  newest: ViewNumber;
  views: array [1..5] of View;
  proposal: View;

  disk: array [Node] of Data;

  -- In the memory of each replica.
  replica: array [Node] of record
    view: ViewNumber;     -- It refuses the requests of older views.
    isVerified: boolean;  -- This process has synced a batch, so its disk was not rolled back.
    writesFor: 0..3;      -- The sender of the batch that it has received, but not synced.
    unsynced: Data;
  end;

  -- In the memory of each primary.
  primary: array [Node] of record
    phase: enum { Off, Settling, Writing, Serving, Reading };
    awaited: Nodes;       -- The listed replicas, and the proposed one.
    answered: Nodes;      -- The primary acts on these in a later step, which covers late answers.
    data: Data;           -- The newest answer while it settles, and then the data after its last batch.
    witnesses: 0..3;      -- While it settles: the answers of disks that are not empty.
    isReadLate: boolean;  -- Ghost: the read began after a result was seen.
  end;

  -- The network: each node's last request can arrive at any time, also after that node's crash.
  sent: array [Node] of Request;

  -- Ghosts, which the protocol does not read.
  seen: Result;           -- What players or the site have received.
  crashes: 0..3;
  damages: 0..3;
  hasRolledBack: boolean;
  past: array [1..5] of array [boolean] of Data;  -- What a disk can be rolled back to: two batches a view.

function Uses(safeguard: Safeguard): boolean; begin return safeguard != WITHOUT; end;

function Count(nodes: Nodes): 0..3;
begin return (nodes[1] ? 1 : 0) + (nodes[2] ? 1 : 0) + (nodes[3] ? 1 : 0); end;

function IsNewer(a: Data; b: Data): boolean;
begin
  if Uses(NewestByView) & a.view != b.view then return a.view > b.view; end;
  return a.number > b.number;
end;

function AllAnswered(p: Node): boolean;
begin
  if !Uses(WaitForAllListed) & Count(primary[p].answered) >= 2 then return true; end;
  return forall n: Node do primary[p].awaited[n] -> primary[p].answered[n] end;
end;

procedure Apply(var data: Data; batch: Request);
begin
  data.view := batch.view;
  data.number := batch.base.number + 1;
  if data.result = 0 then data.result := batch.command; end;
end;

-- MARK: The promise

procedure ShowResult(result: Result);
begin
  assert seen = 0 | seen = result "promise: a match has one result";
  seen := result;
end;

procedure ShowAbsence(isLate: boolean);
begin assert !isLate "promise: what was answered is never denied"; end;

-- MARK: Views

-- Clears what can have no effect any more, so that equivalent states are equal.
procedure Tidy();
begin
  for v: 1..5 do
    if v < newest & views[v].primary != 0 & replica[views[v].primary].view > v then clear views[v]; end;
  end;
  for p: Node do
    if Uses(RefuseOlderPrimary) & forall n: Node do replica[n].view > sent[p].view end then clear sent[p]; end;
  end;
  if ROLLBACKS = 0 | damages = DAMAGES | crashes = CRASHES | newest = VIEWS then
    clear past;
    clear hasRolledBack;
  end;
  if ROLLBACKS = 1 & hasRolledBack then clear past; end;
end;

-- A node may skip views. To learn one earlier than from a request would only make it refuse more.
procedure Learn(n: Node; view: ViewNumber);
begin
  if view > replica[n].view then
    replica[n].view := view;
    clear primary[n];
  end;
end;

procedure Choose(view: View);
begin
  newest := newest + 1;
  views[newest] := view;
  clear proposal;
  if OVERLAP = 0 then
    for n: Node do Learn(n, newest); end;
  end;
  Tidy();
end;

-- Any node may propose this, without a look at a disk.
ruleset p: Node; removed: 0..3 do
  rule "a view names a primary, and may remove a replica"
    newest < VIEWS & p != removed & views[newest].listed[p]
    & !(newest = 1 & LISTED = 3 & (p = 3 | p = 1 & removed = 2))  -- Nodes 2 and 3 are still interchangeable.
    & (removed = 0
       | views[newest].listed[removed] & Count(views[newest].listed) > (Uses(KeepTwoListed) ? MINIMUM : 1))
  ==>
  var view: View;
  begin
    view := views[newest];
    view.primary := p;
    if removed != 0 then view.listed[removed] := false; end;
    Choose(view);
  end;
end;

-- The last batch need not be committed: one of two listed replicas may be dead.
ruleset p: Node; added: Node do
  rule "the primary proposes to list a disk that has synced its last batch"
    newest < VIEWS & p != DEAD & (primary[p].phase = Writing | primary[p].phase = Serving)
    & !primary[p].awaited[added]
    & (Uses(CatchUpBeforeListing) -> primary[p].answered[added] & sent[p].kind = Batch)
  ==>
  begin
    if Uses(WaitForProposed) then primary[p].awaited[added] := true; end;
    if replica[p].view = newest then
      proposal := views[newest];
      proposal.listed[added] := true;
    end;
  end;
end;

ruleset p: Node; removed: 0..3 do
  rule "the proposal is chosen, and may replace a replica"
    proposal.listed[p] & p != removed & (removed = 0 | views[newest].listed[removed])
  ==>
  var view: View;
  begin
    view := proposal;
    view.primary := p;
    if removed != 0 then view.listed[removed] := false; end;
    Choose(view);
  end;
end;

-- MARK: The primary

procedure CountWitness(p: Node; n: Node);
begin
  if Uses(EmptyIsNoPeer) -> disk[n].view != 0 then primary[p].witnesses := primary[p].witnesses + 1; end;
end;

procedure SendAsk(p: Node);
begin
  clear sent[p];
  sent[p].kind := Ask;
  sent[p].view := replica[p].view;
  clear primary[p].answered;
  primary[p].answered[p] := true;
end;

procedure SendBatch(p: Node; command: Result);
begin
  sent[p].kind := Batch;
  sent[p].view := replica[p].view;
  sent[p].base := primary[p].data;
  sent[p].command := command;
  Apply(primary[p].data, sent[p]);
  primary[p].phase := Writing;
  clear primary[p].answered;
  past[replica[p].view][command != 0] := primary[p].data;
  Tidy();
end;

ruleset v: 1..5 do
  rule "a primary learns its view, and asks for the replicas' positions"
    views[v].primary != 0 & views[v].primary != DEAD
    & (replica[views[v].primary].view < v | replica[views[v].primary].view = v & primary[views[v].primary].phase = Off)
    & (Uses(AnswerInOrder) -> replica[views[v].primary].writesFor = 0)
  ==>
  var p: Node;
  begin
    p := views[v].primary;
    Learn(p, v);
    primary[p].phase := Settling;
    primary[p].awaited := views[v].listed;
    primary[p].data := disk[p];
    CountWitness(p, p);
    SendAsk(p);
    Tidy();
  end;
end;

ruleset p: Node do
  -- Each listed replica has all commits, unless its disk is damaged. So one verified replica is enough, or any two
  -- with data. The primary may wait for more answers. That saves the resync of a replica which is one batch ahead.
  rule "the primary settles on the newest data, and sends an empty batch"
    primary[p].phase = Settling & (Uses(NeverSettleOnEmpty) -> primary[p].data.view != 0)
    & (Uses(AskPeerAfterRestart) -> replica[p].isVerified | primary[p].witnesses >= 2 | AllAnswered(p))
  ==>
  begin
    clear primary[p].witnesses;
    if Uses(CommitBeforeServing) then SendBatch(p, 0); else primary[p].phase := Serving; end;
  end;

  rule "the primary sends a batch with a result"
    primary[p].phase = Serving & primary[p].data.result = 0
  ==> begin SendBatch(p, replica[p].view); end;

  rule "the batch commits, and the primary answers"
    primary[p].phase = Writing & AllAnswered(p)
    & Count(primary[p].awaited) >= MINIMUM  -- KeepTwoListed implies this, which alone is not enough.
  ==>
  begin
    primary[p].phase := Serving;
    if primary[p].data.result != 0 then ShowResult(primary[p].data.result); end;
    if seen != 0 & seen < replica[p].view then
      cover damages > 0 "a result outlives a damaged disk";
      cover !primary[p].awaited[1] & seen = 1 "a result outlives its primary";
    end;
    cover primary[p].data.result != 0 & primary[p].awaited[3] "node 3 takes part in the commit of a result";
  end;

  rule "the primary posts the result"
    primary[p].data.result != 0
    & (primary[p].phase = Serving | !Uses(PostOnlyCommitted) & disk[p] = primary[p].data)
  ==> begin ShowResult(primary[p].data.result); end;

  -- A read writes to no disk. A batch that was sent after the question arrived would do as well.
  rule "the primary finds no entry, and asks whether its view still holds"
    READS = 1 & primary[p].phase = Serving & primary[p].data.result = 0
  ==>
  begin
    primary[p].phase := Reading;
    primary[p].isReadLate := seen != 0;
    SendAsk(p);
  end;

  rule "the primary answers that there is no such entry"
    primary[p].phase = Reading & (Uses(FenceReads) -> AllAnswered(p))
  ==>
  begin
    ShowAbsence(primary[p].isReadLate);
    cover true "a read is answered";
    primary[p].phase := Serving;
  end;
end;

-- MARK: Replicas

function Accepts(n: Node; p: Node): boolean;
begin
  return n != DEAD & !primary[p].answered[n] & (Uses(RefuseOlderPrimary) -> sent[p].view >= replica[n].view);
end;

procedure Acknowledge(n: Node);
begin
  alias sender: primary[replica[n].writesFor]; batch: replica[n].unsynced do
    if (sender.phase = Writing | sender.phase = Serving)
       & sender.data.view = batch.view & sender.data.number = batch.number
    then sender.answered[n] := true; end;
  end;
end;

procedure EndWrite(n: Node);
begin
  replica[n].writesFor := 0;
  clear replica[n].unsynced;
end;

procedure Sync(n: Node);
begin
  disk[n] := replica[n].unsynced;
  replica[n].isVerified := true;
  Acknowledge(n);
  EndWrite(n);
end;

ruleset n: Node; p: Node do
  rule "a replica answers with its position"
    sent[p].kind = Ask & primary[p].awaited[n] & Accepts(n, p) & (Uses(AnswerInOrder) -> replica[n].writesFor = 0)
  ==>
  begin
    Learn(n, sent[p].view);
    primary[p].answered[n] := true;
    if primary[p].phase = Settling then
      CountWitness(p, n);
      if IsNewer(disk[n], primary[p].data) then primary[p].data := disk[n]; end;
    end;
    Tidy();
  end;

  -- An unlisted disk catches up by the same step.
  rule "a replica receives a batch, and fetches the base if it is at another position"
    sent[p].kind = Batch & replica[n].writesFor = 0 & Accepts(n, p)
    & (primary[p].phase != Off | disk[n].view != sent[p].view | disk[n].number <= sent[p].base.number)
  ==>
  begin
    Learn(n, sent[p].view);
    if disk[n].number = sent[p].base.number & (Uses(MatchByView) -> disk[n].view = sent[p].base.view) then
      replica[n].unsynced := disk[n];
    else
      replica[n].unsynced := sent[p].base;
      if !Uses(ReplaceAtomically) then
        clear disk[n];
        replica[n].isVerified := false;
      end;
    end;
    Apply(replica[n].unsynced, sent[p]);
    replica[n].writesFor := p;
    if !Uses(SyncBeforeAnswer) then Acknowledge(n); end;
    if SPLIT = 0 then Sync(n); end;
    Tidy();
  end;

  rule "a replica receives the batch before the last one, late or again"
    sent[p].command != 0 & n != DEAD & replica[n].writesFor = 0 & sent[p].view >= replica[n].view
    & (Uses(IgnoreRepeats) -> disk[n].view != sent[p].view | disk[n].number < sent[p].base.number)
  ==>
  begin
    Learn(n, sent[p].view);
    replica[n].unsynced := sent[p].base;
    replica[n].writesFor := p;
    if SPLIT = 0 then Sync(n); end;
    Tidy();
  end;
end;

ruleset n: Node do
  rule "a replica syncs the batch, and acknowledges it" replica[n].writesFor != 0 ==> begin Sync(n); end;

  rule "a write fails on a full disk"
    replica[n].writesFor != 0
  ==>
  begin
    if !Uses(FailureIsNoAnswer) then Acknowledge(n); end;
    EndWrite(n);
  end;
end;

-- MARK: Crashes

-- After the last view, a crash is the same as taking no more steps.
function MayCrash(): boolean; begin return crashes < CRASHES & (newest < VIEWS | !Uses(NewViewAfterRestart)); end;

-- A process takes part only in views that name its instance, and these are chosen after its start.
procedure Restart(n: Node);
begin
  crashes := crashes + 1;
  clear primary[n];
  clear replica[n];
  replica[n].view := Uses(NewViewAfterRestart) ? newest + 1 : disk[n].view;
  Tidy();
end;

ruleset n: Node do
  rule "a node restarts" MayCrash() ==> begin Restart(n); end;

  -- No batch has view 5 when a later view can still be chosen, so that entry is the empty disk.
  ruleset v: 1..5; second: boolean do
    rule "a node restarts with an empty or older disk"
      MayCrash() & damages < DAMAGES & (past[v][second].view != 0 | v = 5 & second)
      & past[v][second].view <= disk[n].view
      & (past[v][second].view < disk[n].view | past[v][second].number < disk[n].number)
    ==>
    begin
      disk[n] := past[v][second];
      damages := damages + 1;
      hasRolledBack := hasRolledBack | disk[n].view != 0;
      Restart(n);
    end;
  end;
end;

-- This can be reached from every state, also after the last view and crash.
liveness "the newest view commits a result, unless a listed replica is dead, or several disks were lost"
  (exists n: Node do views[newest].listed[n] & (n = DEAD | replica[n].view > newest) end)
  | damages >= MINIMUM & (forall n: Node do views[newest].listed[n] -> disk[n].view = 0 end)
  | primary[views[newest].primary].phase = Serving & replica[views[newest].primary].view = newest & seen != 0;

startstate "node 1 is the primary, and has committed its empty batch"
begin
  clear views; clear proposal; clear disk; clear replica; clear primary; clear sent;
  clear seen; clear crashes; clear damages; clear hasRolledBack; clear past;
  newest := 1;
  views[1].primary := 1;
  for n: Node do replica[n].view := 1; end;
  SendBatch(1, 0);
  for n: Node do
    if n <= LISTED then
      views[1].listed[n] := true;
      replica[n].isVerified := true;
      disk[n] := primary[1].data;
    end;
  end;
  primary[1].awaited := views[1].listed;
  primary[1].answered := views[1].listed;
  primary[1].phase := Serving;
  if DEAD = 1 then clear primary; end;
end;
