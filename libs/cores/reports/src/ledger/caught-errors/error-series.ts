/**
 * This file learns how often one route, handler, job or database write usually meets each error without failing. An
 * error that is rare there starts an episode on the member that reports it. The error is learned only if that episode
 * ends without having become a problem, so that an incident never becomes the usual.
 */
import type { CountedError, ErrorCount } from '@muster/contracts';
import type { Tally } from '../../learning/chance.js';
import { addFading, computeKeptShare } from '../../learning/fading-sum.js';
import { CAUGHT, CLEAR_SHARE, HALF_LIFE_MS, PERIOD } from '../../policy/index.js';
import { isRequest } from '../routes.js';
import { Episode } from './episode.js';

export interface StoredErrorSeries {
  readonly of: string;
  readonly to?: string | undefined;
  readonly count: number;
  readonly kinds: readonly { readonly id: string; readonly count: number }[];
}

/** Holds what one member has reported about the series. */
interface Track {
  reportedAtMs: number;
  /** These counts give the member's recent rate of work without errors. They leave out the time of problems. */
  readonly load: { count: number; ms: number };
  readonly episodes: Map<string, Episode>;
}

/** A further kind of error replaces the rarest one. */
const KINDS_MAX = 16;
/** Further members of a service are not followed. A fault that hits so many also shows on those that are. */
const MEMBERS_MAX = 32;
/** A member that has missed several reports in a row is taken to have been replaced, once its room is needed. */
const REPLACED_MS = 30_000;

/** The place of an error is no part of its identity, because every release moves lines. */
export const identifyError = ({ source, name, code, operation }: CountedError): string =>
  [source, name, code, operation].join();

export class ErrorSeries {
  readonly tracks = new Map<string, Track>();
  usedAtMs: number;
  private count: number;
  /** Holds the error that was last seen in an established episode. */
  private latestFault: { readonly id: string; readonly atMs: number } | undefined;
  private readonly countByKind: Map<string, number>;

  constructor(
    readonly of: string,
    readonly to: string | undefined,
    nowMs: number,
    stored?: StoredErrorSeries,
  ) {
    this.usedAtMs = nowMs;
    this.count = stored?.count ?? 0;
    this.countByKind = new Map(stored?.kinds.map(({ id, count }) => [id, count]));
  }

  get stored(): StoredErrorSeries {
    const kinds = Array.from(this.countByKind, ([id, count]) => ({ id, count }));
    return { of: this.of, to: this.to, count: this.count, kinds };
  }

  get hasEpisodes(): boolean {
    return [...this.tracks.values()].some(({ episodes }) => episodes.size > 0);
  }

  isKnownFault(id: string, nowMs: number): boolean {
    return this.latestFault?.id === id && nowMs - this.latestFault.atMs < CAUGHT.knownMs;
  }

  /** Takes the report of one member. Returns true if a lasting error has just been accepted as usual. */
  take(nodeId: string, { n, earlier = 0, errors = [] }: ErrorCount, spanMs: number, nowMs: number): boolean {
    this.decay(nowMs);
    const track = this.findOrAddTrack(nodeId, nowMs - spanMs);
    if (track === undefined) return false;
    const elapsedMs = Math.max(0, nowMs - track.reportedAtMs);
    const earlierMs = earlier === 0 ? 0 : Math.max(0, elapsedMs - spanMs);
    track.reportedAtMs = nowMs;
    const isAcceptedEarlier = earlier > 0 && this.takeInterval(track, earlier, new Map(), earlierMs, nowMs);
    const errorsById = new Map(errors.filter((error) => error.n > 0).map((error) => [identifyError(error), error]));
    return this.takeInterval(track, n, errorsById, elapsedMs - earlierMs, nowMs) || isAcceptedEarlier;
  }

  /** Forgets the members that have long reported nothing, and with them their episodes. */
  expire(nowMs: number): void {
    for (const [nodeId, { reportedAtMs }] of this.tracks)
      if (nowMs - reportedAtMs > CAUGHT.silentMs) this.tracks.delete(nodeId);
  }

  /** Returns true if an error has been accepted as usual. */
  private takeInterval(
    track: Track,
    count: number,
    errorsById: ReadonlyMap<string, CountedError>,
    ms: number,
    nowMs: number,
  ): boolean {
    const { episodes, load } = track;
    for (const [id, error] of errorsById) {
      if (episodes.has(id)) continue;
      const episode = this.beginEpisode(id, error, track);
      if (episode === undefined) this.learn(id, Math.min(count, error.n));
      else episodes.set(id, episode);
    }
    this.count += count;
    let isAccepted = false;
    for (const [id, episode] of episodes) {
      const wasOpen = episode.isOpen;
      const [action, total] = episode.add(count, errorsById.get(id), ms);
      if (wasOpen || episode.isOpen) this.latestFault = { id, atMs: nowMs };
      if (action === 'learn') this.learn(id, total.failed);
      if (action === 'accept') this.accept(id, total);
      if (action !== 'hold') episodes.delete(id);
      isAccepted ||= action === 'accept';
    }
    if ([...episodes.values()].some(({ isOpen }) => isOpen)) return isAccepted;
    const metCount = Math.max(0, ...Array.from(errorsById.values(), ({ n }) => n));
    addFading(load, { count: Math.max(0, count - metCount), ms }, computeKeptShare(ms, HALF_LIFE_MS.load));
    return isAccepted;
  }

  /** Returns undefined if the error is common, or if too little work has been seen to call it new. */
  private beginEpisode(id: string, error: CountedError, { load, episodes }: Track): Episode | undefined {
    const share = (this.countByKind.get(id) ?? 0) / this.count;
    if (this.count < CAUGHT.learnedMin || share >= CLEAR_SHARE || episodes.size >= KINDS_MAX) return undefined;
    const hasRate = this.to === undefined && isRequest(this.of) && load.ms >= PERIOD.ms;
    return new Episode(error, { share, count: this.count, wellRate: hasRate ? load.count / load.ms : undefined });
  }

  /** Makes the error's share in this episode its usual share, on all members. */
  private accept(id: string, total: Tally): void {
    this.learn(id, (total.failed / total.count) * this.count - (this.countByKind.get(id) ?? 0));
    for (const track of this.tracks.values()) track.episodes.delete(id);
  }

  private learn(id: string, count: number): void {
    const { countByKind } = this;
    if (!countByKind.has(id) && countByKind.size >= KINDS_MAX) {
      const [rarest] = [...countByKind].reduce((a, b) => (b[1] < a[1] ? b : a));
      countByKind.delete(rarest);
    }
    countByKind.set(id, (countByKind.get(id) ?? 0) + count);
  }

  /** A pause counts only briefly, so that a route that is rarely used keeps what it has learned. */
  private decay(nowMs: number): void {
    const usedMs = Math.min(CAUGHT.pauseMs, Math.max(0, nowMs - this.usedAtMs));
    const keptShare = computeKeptShare(usedMs, HALF_LIFE_MS.durations);
    this.usedAtMs = nowMs;
    this.count *= keptShare;
    for (const [id, count] of this.countByKind) this.countByKind.set(id, keptShare * count);
  }

  private findOrAddTrack(nodeId: string, sinceMs: number): Track | undefined {
    const known = this.tracks.get(nodeId);
    if (known !== undefined) return known;
    if (this.tracks.size >= MEMBERS_MAX) {
      // A member that has been replaced in a rollout makes room for its successor.
      const [oldestId, oldest] = [...this.tracks].reduce((a, b) => (b[1].reportedAtMs < a[1].reportedAtMs ? b : a));
      if (sinceMs - oldest.reportedAtMs <= REPLACED_MS) return undefined;
      this.tracks.delete(oldestId);
    }
    const track = { reportedAtMs: sinceMs, load: { count: 0, ms: 0 }, episodes: new Map<string, Episode>() };
    this.tracks.set(nodeId, track);
    return track;
  }
}
