/*
 * The primary-component rule of package replica. doc.go lists the properties and the abstractions.
 *
 *   spin -DNODES=3 -DSESSIONS=3 -a primary.pml && gcc -O2 -DSAFETY -o pan pan.c && ./pan
 *   spin -DNODES=3 -DSESSIONS=3 -t primary.pml    # prints the counterexample, if pan has found one
 *
 * Sets of nodes and of sessions are bit masks. Sessions are identified by their order of creation, which the rule
 * cannot see: it compares their numbers.
 */

#ifndef NODES
#define NODES 3 /* at most 8 */
#endif
#ifndef SERVERS
#define SERVERS NODES /* the first SERVERS nodes run the service; the others only count for the cluster's quorum */
#endif
#ifndef DURABLE
#define DURABLE 0 /* the set of nodes that keep their copy on disk */
#endif
#ifndef SESSIONS
#define SESSIONS 2 /* attempts after the initial session, at most 7; one more round is checked after the last */
#endif

#define BIT(i) (1 << (i))
#define IN(i, set) (((set) >> (i)) & 1)
#define SIZE(s) (IN(0, s) + IN(1, s) + IN(2, s) + IN(3, s) + IN(4, s) + IN(5, s) + IN(6, s) + IN(7, s))
#define ALL_NODES (BIT(NODES) - 1)
#define ALL_SERVERS (BIT(SERVERS) - 1)
#define EACH_SERVER(i) for (i : 0 .. SERVERS - 1)
#define EACH_SESSION(s) for (s : 0 .. SESSIONS)
#define WHEN(condition, action) if :: (condition) -> action :: else fi

/* Sessions. */
byte newest;
byte number[SESSIONS + 1];
byte voters[SESSIONS + 1];

/* The voting record of each node, on disk. */
byte last[SERVERS];
byte attempts[SERVERS];
byte holders[SERVERS];

/* The copy of the state. It survives a crash only on a durable node. */
byte epoch[SERVERS];   /* number of the latest session formed with this history; 0 without a copy */
byte lineage[SERVERS]; /* that session, and those accepted since then while holding the winning history */
byte hasWrite;         /* nodes whose copy contains the tracked write, once it is acknowledged */

/* What decides a tie. Only sessions with an even number of voters are entered. */
byte ring;                         /* the latest quorate ring; 0 if no such session belongs to it */
byte ofThisRing, ofPreviousRing;   /* sessions planned in it, and in the quorate ring before */
byte acceptedNow[SERVERS];         /* sessions that a node's process accepted in its latest ring */
byte acceptedBefore[SERVERS];      /* and in the ring before that */

byte latestFormed; /* history variable for the properties */
byte twins;        /* bit n: nothing has distinguished nodes n and n-1 so far */

/* The round in progress. All zero between rounds. */
byte view, known, knownLast, knownHolders, highest, best, holding, accepted, formed, extraVoter, chosen, n;
bool waits, lost;

/* Scratch variables, which are not part of the state. */
hidden byte i, s, present, heirs, witnessed, bestEpoch;
hidden byte neverWaitsWithAllNodes, singlePrimary, keepsAcknowledgedWrite;

/* choose sets result to any set between least and most. Of choices that differ only by swapping twins it makes one. */
inline choose(result, least, most) {
	result = least;
	do
	:: (most) >> n == 0 -> break
	:: IN(n, (most) & ~result & (~twins | result << 1)) -> result = result | BIT(n); n++
	:: (most) >> n != 0 -> n++
	od;
	n = 0;
	twins = twins & ~(result ^ result << 1)
}

inline installRing(nodes) {
	printf("ring %d\n", nodes);
	ring = nodes;
	ofPreviousRing = ofThisRing;
	ofThisRing = 0;
	EACH_SERVER(i) {
		WHEN(IN(i, ring), acceptedBefore[i] = acceptedNow[i]; acceptedNow[i] = 0)
	}
	skip
}

inline crash(nodes) {
	printf("crashed %d\n", nodes);
	hasWrite = hasWrite & ~(nodes & ~DURABLE);
	EACH_SERVER(i) {
		WHEN(IN(i, nodes), acceptedNow[i] = 0; acceptedBefore[i] = 0);
		WHEN(IN(i, nodes & ~DURABLE), epoch[i] = 0; lineage[i] = 0)
	}
}

/* merge combines the members' reports. known is the latest formed session and all attempts with a higher number. */
inline merge() {
	bestEpoch = 0;
	witnessed = 0;
	EACH_SERVER(i) {
		if
		:: IN(i, view) ->
			WHEN(number[last[i]] > number[knownLast], knownLast = last[i]);
			WHEN(epoch[i] > bestEpoch, bestEpoch = epoch[i]; best = 0);
			WHEN(epoch[i] == bestEpoch, best = best | BIT(i));
			known = known | attempts[i];
			knownHolders = knownHolders | holders[i];
			witnessed = witnessed | lineage[i]
		:: else
		fi
	}
	EACH_SESSION(s) {
		WHEN(number[s] <= number[knownLast], known = known & ~BIT(s))
	}
#ifdef MUTANT_NO_ATTEMPTS
	known = 0;
#endif
	known = known | BIT(knownLast);
	EACH_SESSION(s) {
		WHEN(IN(s, known) && number[s] > highest, highest = number[s])
	}
}

/* Half of the voters suffice if their processes accepted the session, and no quorate ring can lie in between. */
#if defined(MUTANT_TIE_AFTER_RESTART)
#define WINS_TIE IN(s, ofThisRing | ofPreviousRing)
#elif defined(MUTANT_TIE_WITHOUT_SUCCESSION)
#define WINS_TIE ((present & ~heirs) == 0)
#else
#define WINS_TIE ((present & ~heirs) == 0 && (IN(s, ofThisRing | ofPreviousRing) || (ring & ~heirs) == 0))
#endif

/* checkVotes makes the service wait if another partition can have followed session s without any of the members. */
inline checkVotes() {
	present = voters[s] & view;
	heirs = 0;
	EACH_SERVER(i) {
		WHEN(IN(i, view) && IN(s, acceptedNow[i] | acceptedBefore[i]), heirs = heirs | BIT(i))
	}
	WHEN(2 * SIZE(present) < SIZE(voters[s]) || 2 * SIZE(present) == SIZE(voters[s]) && !WINS_TIE, waits = true)
}

/* The members hold the latest history if every known session is in the lineage of one of them. */
#if defined(MUTANT_NO_HISTORY_CHECK)
#define CURRENT true
#elif defined(MUTANT_EPOCH_ON_ACCEPT)
#define CURRENT (bestEpoch >= highest)
#else
#define CURRENT ((known & ~witnessed) == 0)
#endif

/* checkHistory makes the service wait if an absent node may have a later history. */
inline checkHistory() {
	/* A node that is in the ring without a process has no copy, unless the service is durable. */
	present = (DURABLE -> view : ring);
	WHEN(!CURRENT && (knownHolders & ~present) != 0, waits = true);
	lost = !CURRENT && !IN(knownLast, witnessed);
	knownHolders = (lost -> view : knownHolders | view)
}

/* decide applies the rule. A member of best provides the winning history. */
inline decide() {
	merge();
	EACH_SESSION(s) {
		WHEN(IN(s, known), checkVotes())
	}
	checkHistory();
#ifdef MUTANT_LATEST_RING_WINS
	waits = false;
#endif
	printf("view %d: known sessions %d, best copies %d, waits %d\n", view, known, best, waits)
}

/*
 * Every plan can be formed, so the properties are checked when it is made. All earlier plans have passed, so knowing
 * a session that was created after the latest formed one implies knowing that one.
 */
inline checkProperties() {
	neverWaitsWithAllNodes = view != ALL_SERVERS || !waits;
	singlePrimary = waits || (known >> latestFormed) != 0 && highest >= number[latestFormed];
	keepsAcknowledgedWrite = waits || hasWrite == 0 || (best & ~hasWrite) == 0;
#ifdef PROPERTY
	assert(PROPERTY)
#else
	assert(neverWaitsWithAllNodes);
	assert(singlePrimary);
	assert(keepsAcknowledgedWrite)
#endif
}

#define CAN_TIE(session) ((SIZE(voters[session]) + 1) % 2 << (session))

inline createSession() {
	newest++;
	number[newest] = highest + 1;
	voters[newest] = view | extraVoter;
	ofThisRing = ofThisRing | CAN_TIE(newest);
	printf("session %d: number %d, voters %d, holding %d, accepted %d, formed %d\n",
		newest, number[newest], voters[newest], holding, accepted, formed)
}

/* accept writes the merged record of node i. The new attempt replaces earlier ones with the same voters. */
inline accept() {
	last[i] = knownLast;
	holders[i] = knownHolders;
	attempts[i] = known & ~BIT(knownLast);
	EACH_SESSION(s) {
		WHEN(voters[s] == voters[newest], attempts[i] = attempts[i] & ~BIT(s))
	}
	attempts[i] = attempts[i] | BIT(newest);
	acceptedNow[i] = acceptedNow[i] | CAN_TIE(newest);
#ifdef MUTANT_EPOCH_ON_ACCEPT
	WHEN(IN(i, holding), epoch[i] = number[newest]);
#endif
	WHEN(IN(i, holding), lineage[i] = lineage[i] | BIT(newest))
}

/* adopt gives node i the history of the new session. */
inline adopt() {
	epoch[i] = number[newest];
	lineage[i] = BIT(newest);
	WHEN(hasWrite != 0, hasWrite = hasWrite | BIT(i))
}

/* form records the session on node i. Its earlier sessions can no longer decide a round that it takes part in. */
inline form() {
	latestFormed = newest;
	last[i] = newest;
	attempts[i] = 0;
	acceptedNow[i] = CAN_TIE(newest);
	acceptedBefore[i] = 0;
	WHEN(IN(i, holding), adopt())
}

/* chooseProgress decides how far each member gets before the next fault. */
inline chooseProgress() {
	/* An even number of voters is topped up with one holder outside the ring. */
	if
	:: SIZE(view) % 2 == 0 && (knownHolders & ~ring) != 0 ->
		choose(extraVoter, 0, knownHolders & ~ring);
		WHEN(SIZE(extraVoter) != 1, goto prune)
	:: else
	fi;
	choose(accepted, 0, view);
	/* Copies that agree on the tracked write may or may not differ by other writes. */
	chosen = (hasWrite != 0 -> accepted & hasWrite : accepted);
	choose(holding, 0, chosen);
	WHEN(accepted == 0 || (best & (holding | ~accepted)) == 0, goto prune);
	WHEN(accepted == view, choose(formed, 0, view))
}

inline writeAndTransfer() {
	if
	:: hasWrite == 0 && formed != 0 && (holding & ~formed) == 0 ->
		printf("the write is acknowledged\n");
		hasWrite = holding
	:: true
	fi;
	chosen = 0;
	WHEN((holding & formed) != 0, choose(chosen, 0, formed & ~holding));
	printf("transferred to %d\n", chosen);
	d_step {
		EACH_SERVER(i) {
			WHEN(IN(i, chosen), adopt())
		}
		skip
	}
}

/* faults chooses the ring and the view of the next round. Members may have restarted; other processes are down. */
inline faults() {
	if
	:: ring != 0
	:: choose(chosen, 0, ALL_NODES);
		WHEN(2 * SIZE(chosen) <= NODES, goto prune);
		d_step { installRing(chosen) }
	fi;
	choose(view, 0, ring & ALL_SERVERS);
	WHEN(view == 0, goto prune);
	choose(chosen, ring & ALL_SERVERS & ~view, ring & ALL_SERVERS)
}

inline endRound() {
	WHEN(ofThisRing == 0, ring = 0);
	view = 0; known = 0; knownLast = 0; knownHolders = 0; highest = 0; best = 0;
	holding = 0; accepted = 0; formed = 0; extraVoter = 0; chosen = 0; waits = false; lost = false
}

inline initialSession() {
	number[0] = 1;
	voters[0] = ALL_SERVERS;
	ofThisRing = CAN_TIE(0);
	ring = (ofThisRing -> ALL_NODES : 0);
	twins = ALL_NODES & ~1 & ~BIT(SERVERS) & ~(DURABLE ^ DURABLE << 1);
	EACH_SERVER(i) {
		holders[i] = ALL_SERVERS;
		epoch[i] = 1;
		lineage[i] = BIT(0);
		acceptedNow[i] = CAN_TIE(0)
	}
	skip
}

/* erase makes all runs end in the same state. */
inline erase() {
	newest = 0; hasWrite = 0; ofThisRing = 0; ofPreviousRing = 0; latestFormed = 0; twins = 0;
	EACH_SESSION(s) {
		number[s] = 0; voters[s] = 0
	}
	EACH_SERVER(i) {
		last[i] = 0; attempts[i] = 0; holders[i] = 0; epoch[i] = 0; lineage[i] = 0; acceptedNow[i] = 0; acceptedBefore[i] = 0
	}
	endRound()
}

active proctype cluster() {
	d_step { initialSession() }
	if
	:: hasWrite = ALL_SERVERS
	:: true /* the tracked write comes in a later session */
	fi;
	do
	:: atomic {
		faults();
		d_step { crash(chosen); decide(); checkProperties() }
		WHEN(waits || newest == SESSIONS, goto prune);
		chooseProgress();
		skip;
		d_step {
			createSession();
			EACH_SERVER(i) {
				WHEN(IN(i, accepted), accept());
				WHEN(IN(i, formed), form())
			}
			skip
		}
		writeAndTransfer();
		d_step { endRound() }
		if
		:: true
		:: false ->
prune:			skip; /* a round that nobody accepts leaves nothing that the faults of the next one cannot produce */
			d_step { erase() }
			break
		fi
	}
	od
}
