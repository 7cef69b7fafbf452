// The part of the JSON of `orrery assess` that the page reads (search/assess/assess_json.c), and the state of the page.

type Grade = "good" | "passing-harm" | "unknown" | "lasting-harm";
interface Result { words: string; grade: Grade; effects?: Record<string, string> }
interface Row { kind: string; part: string | null; title: string; today: Result | null; with_remedy: Result | null }

interface Remedy {
    sentence: string; result: string; result_words: string; after: string | null; side_effects: string[];
    all_events: boolean; evidence: string | null; commands: string[]; sets: string[]; repeat: string[] | null;
}
interface Finding {
    number: number; key: string; part: string | null; title: string; why: string | null; before: string | null;
    needs_person: boolean; accepted: boolean; vms: string[]; rests_on: string | null;
    change: "new" | "worse" | "mended" | null; earlier_title: string | null;
    remedy: Remedy | null; also_tried: Remedy[]; repeat: string[] | null; results: Row[];
    measure: {effect: string | null}; accepted_as: object | null;
}
interface Question {
    letter: string; key: string; statement: string; value: string; answered: boolean; consequence: string | null;
}
interface Step {
    vm: string; host: string; began: string; back: string | null; back_ns: number | null; lost: string; lost_ns: number;
}
interface Plan { title: string; headline: string; steps: Step[]; stay_down: string[] }
interface AssessedEvent {
    kind: string; title: string; stands_for: number; result: Result | null;
    harms: {vm: string | null; effect: string; finding: string | null}[];
}

interface Part { name: string; label: string }
interface Cabled extends Part { site: string | null; networks: string[] }
interface Host extends Cabled { cluster: string | null; memory: string; used_percent: number; pooled_drives: number }
interface Vm extends Part { host: string; memory: string; running: boolean; replica_at: string | null }
interface Layout {
    sites: Part[]; clusters: (Part & {witness: string | null})[]; hosts: Host[]; vms: Vm[];
    networks: (Part & {rate: string; switches: number})[]; lines: (Part & {rate: string})[];
    arrays: (Cabled & {file_server: boolean; controllers: number})[]; witnesses: Cabled[];
    volumes: (Part & {short_name: string; cluster: string; array: string | null; ceph: boolean})[];
}

interface Assessment {
    orrery: string; name: string; organisation: string | null; verdict: string; headline: string; basis: string;
    stage: string; changes: string | null; doubts: string[]; limits: string[]; layout: Layout;
    answers: {kind: string; question: string; answer: string; grade: Grade; rests_on: string | null}[];
    findings: Finding[]; gone: {key: string; title: string}[]; questions: Question[]; plans: Plan[];
    events: AssessedEvent[];
}

/** What only a page with the engine can do. */
interface Actions {
    /** With null, the answer is taken back. */
    answer(question: Question, value: string | null): void;
    accept(finding: Finding, isAccepted: boolean): void;
    open(finding: Finding): void;
    watch(finding: Finding): void;
}

/** What the reader has chosen to see. */
interface Place { view: string; key?: string; row?: number; withRemedy?: boolean }

/** What the parts of the page draw from. */
interface Scene {
    report: Assessment;
    place: Place;
    /** Draws another place, and gives the focus to the element with this id. */
    go(place: Place, focus?: string): void;
    actions?: Actions;
    /** Whether remedies are still being run. */
    isWorking: boolean;
    /** Whether the report lacks stages, or is older than its inputs. */
    isUnfinished: boolean;
    /** Notes on running work and on refusals, by the keys of findings and questions. */
    notes: Map<string, string>;
    /** What the reader has typed and not yet applied, by the ids of the fields. */
    drafts: Map<string, string>;
}
