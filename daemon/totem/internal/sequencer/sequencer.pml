/*
 * The right to assign sequence numbers on one ring; see docs/token-shortcuts.md.
 *
 * The network keeps the newest token, any one older token and any one announcement. Each can arrive at any time, any
 * number of times, or never. A crashed node takes no further step, which the search includes. Its restart forms another
 * ring, whose frames are disjoint. The search is exhaustive up to HOPS token visits and NUMBERS numbers.
 *
 * To print a counterexample: spin -run sequencer.pml; spin -t -p sequencer.pml
 */
#ifndef NODES
#define NODES 3
#endif
#ifndef HOPS
#define HOPS 7
#endif
#ifndef NUMBERS
#define NUMBERS 2
#endif
#define NOBODY NODES
#define ENOUGH (2 * NODES)

typedef Appointment { byte term, moves, node = NOBODY, seq };
typedef Token { byte number, seq, capable; Appointment a };

Token token, duplicate, t;
Appointment announcement, known[NODES]; /* the sequencer's seq is its counter */
byte visited[NODES], assigned, n;
bool old[NODES], mayHandOver[NODES], replaced, oneHolder = true;

#define later(x, y) (x.term > y.term || x.term == y.term && x.moves > y.moves)

inline set(x, t_, m_, n_, s_) { x.term = t_; x.moves = m_; x.node = n_; x.seq = s_ }
inline copy(to, from) { set(to, from.term, from.moves, from.node, from.seq) }
inline copyToken(u, v) { u.number = v.number; u.seq = v.seq; u.capable = v.capable; copy(u.a, v.a) }

inline assign(counter) {
	counter++; assigned++;
	oneHolder = counter == assigned;
	assert(oneHolder)
}

inline learn(news) {
	if
	:: later(news, known[n]) -> copy(known[n], news)
#ifdef MUTANT_DUPLICATE_APPOINTS
	:: !later(known[n], news) -> copy(known[n], news)
#endif
	:: else
	fi
}

inline visit(received) {
	copyToken(t, received);
	visited[n] = t.number;
	if
	:: old[n] || t.a.node == NOBODY -> set(known[n], t.number, 0, NOBODY, t.seq)
	:: else -> learn(t.a)
	fi;
	if
	:: t.capable = 0
	:: !old[n] -> t.capable = (t.capable < ENOUGH -> t.capable + 1 : ENOUGH)
	fi;
	if
	:: known[n].node == NOBODY || known[n].node == n ->
		t.seq = known[n].seq;
		if :: assigned < NUMBERS -> assign(t.seq) :: skip fi;
		if
		:: t.capable == ENOUGH -> set(known[n], t.number, 0, n, t.seq)
		:: set(known[n], t.number, 0, NOBODY, t.seq)
		fi
	:: else
	fi;
	mayHandOver[n] = known[n].node == NOBODY && t.capable <= NODES;
#ifdef MUTANT_HAND_OVER_UNANNOUNCED
	mayHandOver[n] = known[n].node == NOBODY;
#endif
	copy(t.a, known[n]);
	t.number++;
	if :: duplicate.number == 0 -> copyToken(duplicate, token) :: skip fi;
	copyToken(token, t);
	t.number = 0; t.seq = 0; t.capable = 0; set(t.a, 0, 0, NOBODY, 0)
}

#define accepts(x) (x.number % NODES == n && x.number > visited[n] && x.number <= HOPS)

init {
	token.number = 1; token.capable = ENOUGH;
	do
	:: atomic {
		select (n : 0 .. NODES - 1);
		if
		:: accepts(token) -> visit(token)
		:: accepts(duplicate) -> visit(duplicate)
#ifdef MUTANT_DUPLICATE_TOKEN
		:: duplicate.number != 0 && duplicate.number == visited[n] -> visit(duplicate)
#endif
		:: known[n].node == n && assigned < NUMBERS -> assign(known[n].seq)
		:: known[n].node == n && known[n].moves < 2 ->
			known[n].moves++;
			if :: known[n].node = (n + 1) % NODES :: known[n].node = (n + NODES - 1) % NODES fi
		:: !old[n] && known[n].node != NOBODY -> copy(announcement, known[n])
		:: !old[n] && known[n].term != 0 -> learn(announcement)
#ifdef MUTANT_LISTEN_BEFORE_VISIT
		:: !old[n] -> learn(announcement)
#endif
		:: mayHandOver[n] && !replaced ->
			replaced = true;
			set(known[n], 0, 0, NOBODY, 0);
			if :: old[n] = true :: skip fi
		:: else
		fi;
		n = 0
	}
	od
}
