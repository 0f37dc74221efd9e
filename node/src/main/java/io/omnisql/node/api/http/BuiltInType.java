package io.omnisql.node.api.http;

import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** PostgreSQL's built-in types. Their OIDs are the same in every installation. */
public final class BuiltInType {
    static final int BOOL = 16;
    static final int INT8 = 20;
    static final int INT2 = 21;
    static final int INT4 = 23;
    static final int TEXT = 25;
    static final int OID = 26;
    static final int JSON = 114;
    static final int FLOAT4 = 700;
    static final int FLOAT8 = 701;
    static final int NUMERIC = 1700;
    static final int JSONB = 3802;

    private static final Map<Integer, String> NAMES = Stream.of("""
            16=bool 17=bytea 18=char 19=name 20=int8 21=int2 23=int4 25=text 26=oid 114=json 142=xml 199=json[]
            600=point 650=cidr 700=float4 701=float8 705=unknown 790=money 829=macaddr 869=inet 1000=bool[] 1005=int2[]
            1007=int4[] 1009=text[] 1015=varchar[] 1016=int8[] 1021=float4[] 1022=float8[] 1042=bpchar 1043=varchar
            1082=date 1083=time 1114=timestamp 1115=timestamp[] 1182=date[] 1184=timestamptz 1185=timestamptz[]
            1186=interval 1231=numeric[] 1266=timetz 1560=bit 1562=varbit 1700=numeric 2205=regclass 2206=regtype
            2249=record 2278=void 2950=uuid 2951=uuid[] 3220=pg_lsn 3614=tsvector 3615=tsquery 3802=jsonb 3807=jsonb[]
            3904=int4range 3906=numrange 3908=tsrange 3910=tstzrange 3912=daterange 3926=int8range""".split("\\s+", -1))
            .map(pair -> pair.split("=", -1))
            .collect(Collectors.toUnmodifiableMap(pair -> Integer.valueOf(pair[0]), pair -> pair[1]));

    private BuiltInType() {}

    /** The name of a built-in type, otherwise "other". */
    public static String name(int oid) {
        return NAMES.getOrDefault(oid, "other");
    }
}
