/*
 * The majority-commit rule of a durable service under protocol 3: election.go and commit.go of package replica. doc.go
 * lists the properties and the abstractions.
 *
 *   spin -DTRACE -a majority.pml && gcc -O2 -DSAFETY -o pan pan.c && ./pan
 *   spin -DTRACE -t majority.pml    # prints the counterexample, if pan has found one
 *
 * Sessions are identified by their order of creation from 1, and 0 is none. The rule compares their numbers.
 */

#ifndef NODES
#define NODES 3 /* or 5 */
#endif
#ifndef SESSIONS
#define SESSIONS 1 /* attempts after the initial session, at most 6; one more election is checked after the last */
#endif
#ifndef FAULTS
#define FAULTS 1 /* of disks */
#endif
#ifndef SILENT
#define SILENT 0 /* 1: a disk may also return to an older content without a trace */
#endif

#define BIT(i) (1 << (i))
#define IN(i, set) (((set) >> (i)) & 1)
#define EACH(i) for (i : 0 .. NODES - 1)
#define MOST(count) (2 * (count) > NODES)
#define MAX(a, b) ((a) > (b) -> (a) : (b))
#define COUNT(total, condition) total = 0; EACH(k) { total = total + (condition) }
#if NODES == 3
#define SUM(f) (f(0) + f(1) + f(2))
#else
#define SUM(f) (f(0) + f(1) + f(2) + f(3) + f(4))
#endif
#ifdef PROPERTY
#define CHECK(property, condition) property = (condition); assert(PROPERTY)
#else
#define CHECK(property, condition) property = (condition); assert(property)
#endif

/* The voting record. All sessions have the same voters, so it has at most one attempt. */
byte last[NODES], attempt[NODES];
bool damaged[NODES];
/* The last session whose beginning a copy has, and whether it has the tracked write: on disk, and in memory. */
byte diskCopy[NODES], copy[NODES];
bool diskWrite[NODES], write[NODES];
bool live[NODES];
byte vouched[NODES];
/* The part of a node in the present round. */
#define ABSENT 0
#define BLANK 1
#define VOTER 2
byte role[NODES];

mtype = { failing, accepting, running };
mtype phase = running;
byte number[SESSIONS + 2], parent[SESSIONS + 2];
byte contains[SESSIONS + 2]; /* the lineage, without the sessions that were cut before the write */
byte beginsWithWrite;        /* a set of sessions */
byte current = 1, latestEstablished = 1, faults;
byte knownLast; /* of the present plan */
byte writtenIn;
bool singlePrimary = true, keepsAcknowledgedWrite = true, neverDiscardsAsPrefix = true, majorityContinues = true;

byte n, members; /* the node that takes a step, and those that hold an election */
hidden byte i, k, swap, present, votes, intact, matches, highest, uncovered, proceeds;

#define HERE(k) (role[k] != ABSENT)
#define WHOLE(k) (copy[k] != 0 && (live[k] || !damaged[k]))
#define HIGHEST(k) MAX(number[last[k]], number[attempt[k]])
#define BEGUN(k) (live[k] && copy[k] == current)
#define PENDING(k) (HERE(k) && attempt[k] != current)
#define AGREES(k) (role[k] == VOTER && attempt[k] == current)
#define VOUCHES(k) IN(current, vouched[k])
#define STORED(k) (diskCopy[k] == current)
#define CONFIRMS(k) (STORED(k) && diskWrite[k])
#define BASE IN(current, beginsWithWrite)

#ifdef MUTANT_BLANK_NODE_VOTES
#define VOTES(k) true
#else
#define VOTES(k) (HIGHEST(k) > 0)
#endif
#ifdef MUTANT_DAMAGED_COPY_COUNTS
#define INTACT(k) (copy[k] != 0)
#else
#define INTACT(k) WHOLE(k)
#endif
#ifdef MUTANT_SHORTEST_COPY_WINS
#define LONGER(k) (!write[k])
#else
#define LONGER(k) write[k]
#endif
#ifdef MUTANT_MINORITY_COMMITS
#define COMMITS(count) ((count) > 0)
#else
#define COMMITS(count) MOST(count)
#endif
#ifdef MUTANT_LAST_AT_ACCEPTANCE
#define BECOMES_LAST(count) true
#else
#define BECOMES_LAST(count) MOST(count)
#endif
#ifdef MUTANT_NO_CUT
#define CUTS(k) false
#else
#define CUTS(k) (!live[k])
#endif

/* election.furthest. All nodes of its ring have received the write, so no log has another event in its place. */
#define RANK(k) (4 * number[copy[k]] + 2 * live[k] + (copy[k] == writtenIn && LONGER(k)))
#define MEMBER(k) IN(k, members)
#define PRECEDES(k) (MEMBER(k) && (RANK(k) > RANK(n) || k < n && RANK(k) == RANK(n) && copy[k] == copy[n] && write[k] == write[n]))

#define KEY(k) (last[k] | attempt[k] << 3 | diskCopy[k] << 6 | copy[k] << 9 | damaged[k] << 12 | diskWrite[k] << 13 | \
	write[k] << 14 | live[k] << 15 | role[k] << 16 | vouched[k] << 18)
#define SWAP(a) swap = a[k]; a[k] = a[k + 1]; a[k + 1] = swap

/* Of the states that differ only by a permutation of the nodes, one is explored. */
inline normalize() {
	for (i : 2 .. NODES) {
		for (k : 0 .. NODES - i) {
			if
			:: KEY(k) > KEY(k + 1) ->
				SWAP(last); SWAP(attempt); SWAP(damaged); SWAP(diskCopy); SWAP(copy);
				SWAP(diskWrite); SWAP(write); SWAP(live); SWAP(vouched); SWAP(role)
			:: else
			fi
		}
	}
#ifdef TRACE
	EACH(k) {
		printf("  last %d attempt %d damaged %d, disk %d+%d, memory %d+%d live %d, role %d\n",
			last[k], attempt[k], damaged[k], diskCopy[k], diskWrite[k], copy[k], write[k], live[k], role[k])
	}
#endif
	n = 0
}

inline truncateLog() {
	do
	:: diskCopy[n] > 0 -> diskCopy[n] = parent[diskCopy[n]]
	:: break
	od;
	if
	:: diskWrite[n] = IN(diskCopy[n], beginsWithWrite)
	:: diskWrite[n] && diskCopy[n] == writtenIn
	fi;
	if
	:: damaged[n] = true
	:: SILENT
	fi
}

inline damageDisk() {
	faults++;
	if
	:: printf("record lost\n"); last[n] = 0; attempt[n] = 0; damaged[n] = true
	:: printf("disk replaced\n"); last[n] = 0; attempt[n] = 0; damaged[n] = false; diskCopy[n] = 0; diskWrite[n] = false
	:: SILENT -> printf("backup restored\n"); last[n] = 1; attempt[n] = 0; damaged[n] = false; diskCopy[n] = 1; diskWrite[n] = false
	:: printf("log truncated\n"); truncateLog()
	fi
}

inline restart() {
	if
	:: live[n] -> printf("restart\n")
	:: !live[n] && faults < FAULTS -> damageDisk()
	:: else -> goto unchanged
	fi;
	live[n] = false; vouched[n] = 0; copy[n] = diskCopy[n]; write[n] = diskWrite[n]
}

/* election.covers, with n as the best member */
inline cover(s) {
	COUNT(matches, HERE(k) && live[k] && (number[copy[k]] >= number[s] || IN(s, vouched[k])));
	uncovered = uncovered || s != 0 && matches == 0 && (s == knownLast && number[copy[n]] < number[s] || !MOST(intact))
}

/* election.assess. Each doubt makes the service wait for all nodes. */
inline assess() {
	highest = 0;
	EACH(k) {
		highest = (HERE(k) -> MAX(highest, HIGHEST(k)) : highest);
		knownLast = (HERE(k) && number[last[k]] > number[knownLast] -> last[k] : knownLast)
	}
	COUNT(present, HERE(k));
	COUNT(votes, role[k] == VOTER);
	COUNT(intact, HERE(k) && INTACT(k));
	uncovered = false;
	cover(knownLast);
	EACH(i) {
		swap = (HERE(i) && number[attempt[i]] > number[knownLast] -> attempt[i] : 0);
		cover(swap)
	}
	proceeds = present == NODES || MOST(votes) && highest > 0 && !uncovered && number[copy[n]] <= highest;

	/* election.destroyed */
	COUNT(matches, HERE(k) && (WHOLE(k) && number[copy[k]] >= number[knownLast] || live[k] && IN(knownLast, vouched[k])));
	COUNT(swap, HERE(k) && damaged[k] && !live[k]);
	proceeds = proceeds && (matches > 0 || swap == 0 && knownLast == 0)
}

#define LINEAGE (contains[copy[n]] & ~(CUTS(n) && !write[n] -> BIT(copy[n]) : 0))

inline checkElection() {
	printf("election: %d present, best copy %d+%d, proceeds %d\n", present, copy[n], write[n], proceeds);
	CHECK(majorityContinues, proceeds || faults > 0 || !MOST(present));
#if SILENT
	COUNT(matches, write[k] && IN(copy[k], LINEAGE));
	CHECK(neverDiscardsAsPrefix, !proceeds || write[n] || matches == 0)
#else
	CHECK(singlePrimary, !proceeds || present == NODES || highest >= number[latestEstablished]);
	COUNT(matches, write[k]);
	CHECK(keepsAcknowledgedWrite, !proceeds || write[n] || matches == 0)
#endif
}

inline plan() {
	current++;
	number[current] = MAX(highest, number[copy[n]]) + 1;
	contains[current] = (SILENT -> LINEAGE | BIT(current) : 0);
	beginsWithWrite = beginsWithWrite | write[n] << current;
	parent[current] = copy[n];
	phase = accepting
}

inline endRound() {
	EACH(k) { role[k] = ABSENT }
	knownLast = 0
}

inline elect() {
	select(members : 1 .. BIT(NODES) - 1);
	if
	:: MOST(SUM(MEMBER)) /* fewer have too few votes */
	:: else -> goto unchanged
	fi;
	select(n : 0 .. NODES - 1);
	if
	:: MEMBER(n) && SUM(PRECEDES) == 0
	:: else -> goto unchanged
	fi;
	printf("members %d\n", members);
	d_step {
		EACH(k) { role[k] = (MEMBER(k) -> (VOTES(k) -> VOTER : BLANK) : ABSENT) }
		members = 0;
		assess();
		checkElection();
		if
		:: proceeds && current <= SESSIONS -> plan()
		:: else -> endRound()
		fi
	}
	if
	:: phase == failing -> goto unchanged
	:: else
	fi
}

/* Machine.attempt */
inline recordAttempt() {
	if
	:: PENDING(n) -> printf("accept\n"); last[n] = knownLast; attempt[n] = current
	:: else -> goto unchanged
	fi;
	if
	:: live[n] && copy[n] == parent[current] && write[n] == BASE -> vouched[n] = vouched[n] & BIT(knownLast) | BIT(current)
	:: skip /* its stamp differs by other events */
	fi
}

/* A step of node n in an established session. A member that has not reported may take part too. */
inline runSession() {
	if
	:: !BEGUN(n) -> printf("begin\n"); live[n] = true; vouched[n] = 0; copy[n] = current; write[n] = BASE || writtenIn == current
	:: BEGUN(n) && !STORED(n) -> printf("store the beginning\n"); diskCopy[n] = current; diskWrite[n] = BASE; damaged[n] = false
	:: STORED(n) && write[n] && !diskWrite[n] -> printf("store the write\n"); diskWrite[n] = true
	:: last[n] != current && BECOMES_LAST(SUM(STORED)) -> printf("record the session\n"); last[n] = current; attempt[n] = 0
	:: else -> goto unchanged
	fi
}

/* The tracked write is one that is acknowledged, so it reaches all processes of the ring, and the round lasts until then. */
inline deliver() {
	printf("deliver\n");
	writtenIn = current;
	EACH(k) { write[k] = BEGUN(k) }
	skip
}

init {
	d_step {
		EACH(k) { last[k] = 1; diskCopy[k] = 1; copy[k] = 1; live[k] = true }
		number[1] = 1; contains[1] = BIT(1)
	}
	do
	:: atomic {
			if
			:: phase == failing -> select(n : 0 .. NODES - 1); restart()
			:: phase == failing -> elect()
			:: phase == accepting -> select(n : 0 .. NODES - 1); recordAttempt()
			:: phase == accepting && (SUM(PENDING) == 0 || MOST(SUM(AGREES))) -> /* plan.acceptedBy */
				d_step { printf("established\n"); endRound(); latestEstablished = current; phase = running }
			:: phase == running -> select(n : 0 .. NODES - 1); runSession()
			:: phase == running && writtenIn == 0 && SUM(VOUCHES) == 0 && COMMITS(SUM(STORED)) -> d_step { deliver() }
			:: phase != failing && (writtenIn != current || COMMITS(SUM(CONFIRMS))) -> /* Machine.countConfirmations */
				d_step { printf("round ends\n"); endRound(); phase = failing }
			fi;
			skip; /* spin permits no jump into a d_step */
			d_step { normalize() }
unchanged:
			n = 0; members = 0
		}
	od
}
