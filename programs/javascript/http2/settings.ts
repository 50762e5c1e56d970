import type * as Http2 from 'node:http2';
import { ConnectionError, ErrorCode, INT31_MAX } from '../../system/http2/frames.js';
import { realModule } from '../built-ins/built-in-module.js';
import { optionalObject } from './errors.js';

export const SETTING_BYTES = 6;
export const INITIAL_WINDOW_BYTES = 65_535;
export const UINT32_MAX = 0xffffffff;
const FRAME_BYTES_MIN = 16_384;
const FRAME_BYTES_MAX = 0xffffff;

/** The settings of one endpoint, in the form in which programs see them. */
export interface Settings {
  headerTableSize: number;
  enablePush: boolean;
  initialWindowSize: number;
  maxFrameSize: number;
  maxConcurrentStreams: number;
  maxHeaderListSize: number;
  maxHeaderSize: number;
  enableConnectProtocol: boolean;
  customSettings?: Record<number, number>;
}

/** RFC 9113, section 6.5.2. */
export const INITIAL_SETTINGS: Readonly<Settings> = {
  headerTableSize: 4096,
  enablePush: true,
  initialWindowSize: INITIAL_WINDOW_BYTES,
  maxFrameSize: FRAME_BYTES_MIN,
  maxConcurrentStreams: UINT32_MAX,
  maxHeaderListSize: UINT32_MAX,
  maxHeaderSize: UINT32_MAX,
  enableConnectProtocol: false,
};

/** Checks a program's settings, and returns the payload of their frame. */
export function packSettings(given: Http2.Settings | undefined): Buffer {
  const settings = optionalObject(given, 'settings');
  return realModule<typeof Http2>('http2').getPackedSettings(settings);
}

/**
 * Returns the settings that result from a `SETTINGS` frame.
 * @param keepsCustom selects the unknown identifiers to keep
 * @throws ConnectionError if a value is out of range
 */
export function applySettings(before: Settings, payload: Buffer, keepsCustom: (id: number) => boolean): Settings {
  const settings = { ...before };
  for (let offset = 0; offset < payload.length; offset += SETTING_BYTES) {
    const [id, value] = [payload.readUInt16BE(offset), payload.readUInt32BE(offset + 2)];
    if ((id === 2 || id === 8) && value > 1) throw new ConnectionError();
    if (id === 4 && value > INT31_MAX) throw new ConnectionError(ErrorCode.FLOW_CONTROL_ERROR);
    if (id === 5 && (value < FRAME_BYTES_MIN || value > FRAME_BYTES_MAX)) throw new ConnectionError();
    if (id === 1) settings.headerTableSize = value;
    else if (id === 2) settings.enablePush = value === 1;
    else if (id === 3) settings.maxConcurrentStreams = value;
    else if (id === 4) settings.initialWindowSize = value;
    else if (id === 5) settings.maxFrameSize = value;
    else if (id === 6) settings.maxHeaderListSize = settings.maxHeaderSize = value;
    else if (id === 8) settings.enableConnectProtocol = value === 1;
    else if (keepsCustom(id)) settings.customSettings = { ...settings.customSettings, [id]: value };
  }
  return settings;
}
