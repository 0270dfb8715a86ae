-- How the voters and the disks that a commit needs follow stops, failures and an operator. README.md has the rules.
--
-- Nodes 1 to 3 have disks, and node 4 is a spare. A stop and a failure are the same step. One round of Paxos
-- stands for all: a view is chosen once a quorum of the previous view's voters has accepted it.

type
  Safeguard: enum { Nothing, KeepNumberOfVoters, KeepTwoDisks, ReplaceByEqual, FinishAccepted };

const
  -- The script `check` sets these for each run.
  WITHOUT: Nothing;
  VIEWS: 3;
  SPARE: 1;     -- 0 without node 4, 1 if it has a disk, and 2 if it has none.

type
  Node: 1..4;
  Nodes: array [Node] of boolean;
  View: record voters: Nodes; minimum: 0..2; end;

var
  newest: 1..4;
  views: array [1..4] of View;
  proposal: View;       -- For the number after `newest`. Its minimum is 0 if there is none.
  known: array [Node] of 1..4;     -- The newest view that each node has learned.
  accepted: array [Node] of 0..4;  -- The number of the newest view that it has accepted.
  isUp: Nodes;
  isRetired: Nodes;     -- By `hokmd leave` or `hokmd forget`.

function Uses(safeguard: Safeguard): boolean; begin return safeguard != WITHOUT; end;

function Count(nodes: Nodes): 0..4;
begin return (nodes[1] ? 1 : 0) + (nodes[2] ? 1 : 0) + (nodes[3] ? 1 : 0) + (nodes[4] ? 1 : 0); end;

function IsQuorum(nodes: Nodes; view: View): boolean;
var votes: Nodes;
begin
  for n: Node do votes[n] := nodes[n] & view.voters[n]; end;
  return 2 * Count(votes) > Count(view.voters);
end;

function IsMember(n: Node): boolean; begin return (n < 4 | SPARE > 0) & !isRetired[n]; end;
function HasDisk(n: Node): boolean; begin return IsMember(n) & (n < 4 | SPARE = 1); end;

function Disks(): 0..4;
var disks: Nodes;
begin
  for n: Node do disks[n] := HasDisk(n); end;
  return Count(disks);
end;

-- MARK: Nodes

ruleset n: Node do
  rule "a node stops, fails or starts" IsMember(n) ==> begin isUp[n] := !isUp[n]; end;

  rule "an operator retires a node" Count(isRetired) = 0 & HasDisk(n) ==> begin isRetired[n] := true; end;

  rule "a node learns a view" isUp[n] & known[n] < newest ==> begin known[n] := known[n] + 1; end;

  rule "a voter accepts the proposal"
    proposal.minimum > 0 & isUp[n] & known[n] = newest & views[newest].voters[n]
  ==> begin accepted[n] := newest + 1; end;
end;

-- MARK: Views

-- Any set of voters may follow in one step.
ruleset a: boolean; b: boolean; c: boolean; d: boolean; minimum: 1..2 do
  rule "a voter proposes the next view"
    newest < VIEWS & proposal.minimum = 0
  ==>
  var next: View; isAllowed: boolean;
  begin
    next.voters[1] := a; next.voters[2] := b; next.voters[3] := c; next.voters[4] := d;
    next.minimum := minimum;
    isAllowed := (Count(next.voters) = 1 | Count(next.voters) = 3) & IsQuorum(isUp, next)
      & forall n: Node do next.voters[n] -> IsMember(n) & (views[newest].voters[n] | isUp[n]) end;
    if Uses(KeepNumberOfVoters) & Disks() >= 3 & Count(next.voters) < 3 then isAllowed := false; end;
    if Uses(KeepTwoDisks) & Disks() >= 3 & minimum < 2 then isAllowed := false; end;
    -- A node without a disk is only the third voter of a cluster with two disks.
    if Uses(ReplaceByEqual) & next.voters[4] & !HasDisk(4) & (Disks() != 2 | Count(next.voters) < 3) then
      isAllowed := false;
    end;
    if isAllowed then proposal := next; end;
  end;
end;

rule "the proposal is chosen"
  proposal.minimum > 0
==>
var votes: Nodes;
begin
  for n: Node do votes[n] := accepted[n] > newest; end;
  if IsQuorum(votes, views[newest]) then
    newest := newest + 1;
    views[newest] := proposal;
    clear proposal;
    cover Count(views[newest].voters) = 1 "an operator shrinks the cluster";
    cover views[newest].voters[4] & Count(isRetired) = 0 "the spare takes a voter's place";
  end;
end;

-- MARK: The promise

-- Behind a cut, these voters would keep their lease and their scaler. One that has accepted a view does not rest:
-- it repeats that round, and so learns the result.
ruleset a: boolean; b: boolean; c: boolean; d: boolean; v: 1..4 do
  rule "some voters take themselves for the majority, and rest"
    v <= newest
  ==>
  var side: Nodes;
  begin
    side[1] := a; side[2] := b; side[3] := c; side[4] := d;
    if IsQuorum(side, views[v])
       & forall n: Node do side[n] -> known[n] = v & (Uses(FinishAccepted) -> accepted[n] <= v) end
    then assert v = newest "promise: no former majority lasts beside the present one"; end;
  end;
end;

-- All processes may end at once, which ends the votes without a disk too.
ruleset lost: Node do
  rule "all nodes stop, and all disks but one return"
    Count(isRetired) = 0
  ==>
  var back: Nodes;
  begin
    for n: Node do back[n] := HasDisk(n) & n != lost; end;
    assert IsQuorum(back, views[newest]) "promise: the cluster survives the loss of any one machine";
    assert views[newest].minimum = 2 "promise: no result is on one disk alone";
  end;
end;

startstate "three machines vote, and a commit needs two of them"
begin
  clear views; clear proposal; clear accepted; clear isUp; clear isRetired;
  newest := 1;
  views[1].minimum := 2;
  for n: Node do
    known[n] := 1;
    views[1].voters[n] := n < 4;
    isUp[n] := IsMember(n);
  end;
end;
