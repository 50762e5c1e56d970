/** The state of a protocol that declares none. It is frozen and shared by all nodes. */
export const NOTHING = Object.freeze({});
