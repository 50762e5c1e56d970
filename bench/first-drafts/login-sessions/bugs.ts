// The mistakes that can be switched on. Without any of them, the protocol is the corrected twin.
export const bugs = {
  'login-outlives-reset': {
    summary:
      'A login verifies the old password, and creates its session after a reset has ended all sessions. In the ' +
      'report, the reset has two steps, and a hook delays the login. ' +
      'Origin: published.',
    property: 'Spent Tokens',
    source: 'https://github.com/wasp-lang/wasp/issues/4696',
  },
  'refresh-revives-session': {
    summary:
      'A refresh reads the old token, and stores the new one although a reset has revoked the session in between. ' +
      'In this version, a logout can do so too. ' +
      'Origin: published.',
    property: 'Spent Tokens',
    source: 'https://github.com/xorbitsai/inference/pull/5177',
  },
  'restart-allows-reuse': {
    summary:
      'A server does not check for the reuse of a token if the session was last refreshed before the server ' +
      'started. The report compares the start time of the cluster, and this version counts writes instead of time. ' +
      'Origin: published.',
    property: 'Spent Tokens',
    source: 'https://github.com/keycloak/keycloak/issues/49426',
  },
  'rejoins-with-old-cache': {
    summary:
      'A server that has lost the database for too long gets no invalidations, and uses its cache again when it is ' +
      'back. The report is about a whole site, and its cache of clients and users. ' +
      'Origin: published.',
    property: 'Spent Tokens',
    source: 'https://github.com/keycloak/keycloak/issues/52696',
  },
};
