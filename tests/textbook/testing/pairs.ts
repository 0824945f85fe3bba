import { modelChecker, type TextbookCase, untilViolation } from './textbook-case.ts'

/** Each pair is an algorithm at the bound of its theorem, and the same algorithm just past that bound. */
export const pairs: readonly TextbookCase[] = [
  // Lamport, Shostak and Pease 1982.
  {
    file: 'oral-messages/oral-messages.ts',
    theorem: 'OM(1) tolerates one traitor among four generals.',
    verdict: 'held',
    cheap: modelChecker,
  },
  {
    file: 'oral-messages/three-generals.ts',
    theorem: 'Oral messages cannot tolerate one traitor among three generals.',
    verdict: 'violated',
    property: 'a loyal commander is obeyed',
    cheap: untilViolation,
  },
  // Charron-Bost and Schiper 2004; Keidar and Rajsbaum 2003.
  {
    file: 'early-deciding/early-deciding.ts',
    theorem: 'With f actual crashes, uniform consensus can decide in min(f + 2, t + 1) rounds.',
    verdict: 'held',
    cheap: modelChecker,
  },
  {
    file: 'early-deciding/one-round-earlier.ts',
    theorem: 'Uniform consensus cannot always decide in f + 1 rounds.',
    verdict: 'violated',
    property: 'same decision',
  },
  // Fischer, in Lamport 1987; Lynch, section 24.2.
  {
    file: 'fischer/fischer.ts',
    theorem:
      "Fischer's algorithm is safe if it waits longer than the 2Δ between a test and its write.",
    verdict: 'held',
    cheap: modelChecker,
  },
  {
    file: 'fischer/short-wait.ts',
    theorem: "Fischer's algorithm is unsafe if it waits only 1.9Δ.",
    verdict: 'violated',
    property: 'mutual exclusion',
    cheap: untilViolation,
  },
  // Chaudhuri 1993; Borowsky and Gafni, Herlihy and Shavit, Saks and Zaharoglou 1993.
  {
    file: 'set-agreement/set-agreement.ts',
    theorem: 'Asynchronous k-set agreement tolerates k − 1 crashes.',
    verdict: 'held',
    cheap: modelChecker,
  },
  {
    file: 'set-agreement/k-crashes.ts',
    theorem: 'Asynchronous k-set agreement cannot tolerate k crashes.',
    verdict: 'violated',
    property: 'at most k values',
    cheap: untilViolation,
  },
  // Mostéfaoui, Moumen and Raynal 2014.
  {
    file: 'binary-value-broadcast/binary-value-broadcast.ts',
    theorem: 'Binary-value broadcast terminates if n > 3t.',
    verdict: 'held',
    cheap: modelChecker,
  },
  {
    file: 'binary-value-broadcast/3t-nodes.ts',
    theorem: 'Binary-value broadcast need not terminate with n = 3t.',
    verdict: 'violated',
    property: 'all deliver a value',
  },
  // Hadzilacos 1987.
  {
    file: 'flooding/flooding.ts',
    theorem:
      'Flooding is reliable if the connectivity of the network exceeds the number of crashes.',
    verdict: 'held',
    cheap: modelChecker,
  },
  {
    file: 'flooding/two-crashes.ts',
    theorem: 'Broadcast is not reliable if the number of crashes equals the connectivity.',
    verdict: 'violated',
    property: 'all deliver',
  },
  // Mohan, Lindsay and Obermarck 1986.
  {
    file: 'presumed-commit/presumed-commit.ts',
    theorem: 'Presumed commit is atomic if the coordinator first logs a collecting record.',
    verdict: 'held',
    cheap: modelChecker,
  },
  {
    file: 'presumed-commit/no-collecting-record.ts',
    theorem: 'Presumed commit is not atomic without the collecting record.',
    verdict: 'violated',
    property: 'atomicity',
    cheap: untilViolation,
  },
  // Stenning 1976; Tanenbaum, Computer Networks, section 3.4.
  {
    file: 'selective-repeat/selective-repeat.ts',
    theorem: 'On a lossy FIFO channel, a window of w needs only 2w sequence numbers.',
    verdict: 'held',
    cheap: modelChecker,
  },
  {
    file: 'selective-repeat/few-numbers.ts',
    theorem: 'Selective repeat fails with 2w − 1 sequence numbers.',
    verdict: 'violated',
    property: 'once and in order',
    cheap: untilViolation,
  },
  // Lamport 1978.
  {
    file: 'lamport-mutex/lamport-mutex.ts',
    theorem: "Lamport's algorithm gives mutual exclusion on FIFO channels.",
    verdict: 'held',
  },
  {
    file: 'lamport-mutex/unordered.ts',
    theorem: "Lamport's algorithm fails on channels that reorder.",
    verdict: 'violated',
    property: 'mutual exclusion',
    cheap: untilViolation,
  },
  // Malkhi and Reiter 1998.
  {
    file: 'masking-quorums/masking-quorums.ts',
    theorem: 'Masking quorums give a safe register if n > 4f.',
    verdict: 'held',
  },
  {
    file: 'masking-quorums/4f-servers.ts',
    theorem: 'No masking quorum system exists with n = 4f.',
    verdict: 'violated',
    property: 'a read returns the last write',
  },
]
