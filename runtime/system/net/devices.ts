import type { DeviceClass } from '../host.js';
import { TcpStack } from './tcp-stack.js';
import { UdpStack } from './udp-stack.js';

/** The devices that exchange packets, by the `via` field of their packets. */
export const NETWORK_DEVICES: Readonly<Record<string, DeviceClass>> = { tcp: TcpStack, udp: UdpStack };
