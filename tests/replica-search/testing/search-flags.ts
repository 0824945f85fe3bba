/**
 * What the system needs of `quorate test`. An action of the operator occupies a client, so there must be several. The
 * time limit also keeps each outage shorter than the operator waits.
 */
export const searchFlags = ['--clients=8', '--for=25s', '--rate=12']
